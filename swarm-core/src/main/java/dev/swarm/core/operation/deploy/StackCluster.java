package dev.swarm.core.operation.deploy;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.Service;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.FinishRevisionRequest;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RecordRevisionResponse;
import dev.swarm.v1.RevisionSummary;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.VolumeSpec;
import java.util.List;
import java.util.Optional;

/**
 * What a deploy reads and changes, for one stack. The leader implements it on its state. For
 * managers that cannot run a deploy, the CLI implements it with one request per change.
 */
public interface StackCluster {
  /** Returns the swarm's feature level, which is below the minimum for Docker Engine managers. */
  int featureLevel();

  List<Node> nodes();

  /** Returns the stack's services, sorted by name. */
  List<Service> services();

  /** Returns the stack's service of that name. */
  Optional<Service> service(String name);

  /**
   * For a deploy that a client runs, returns the stack's services whose task spec is neither the
   * one from before the deploy nor the deploy's own. The leader compares versions instead.
   */
  default List<Service> changedByOthers() {
    return List.of();
  }

  /** Returns the spec of the stack's network of that name. */
  Optional<NetworkSpec> network(String name);

  /** Returns the ID of the swarm network with that name or ID. */
  Optional<String> networkId(String reference);

  /** Returns the name of a network, or {@code reference} itself if the network is unknown. */
  String networkName(String reference);

  /** Whether the network with that ID is an overlay. Only the leader can tell. */
  default boolean isOverlay(String networkId) {
    return false;
  }

  /** Returns the ID of the secret or config of that name. */
  Optional<String> dataId(DataKind kind, String name);

  /** Returns the stack's revisions; none if the managers keep none. */
  List<RevisionSummary> history();

  /** Returns the progress of a service; empty if the service was removed. */
  Optional<ServiceProgress> progress(ServiceProgressRequest request);

  void createNetwork(NetworkSpec spec) throws RejectedException;

  /**
   * Creates a cluster volume unless it exists, and returns whether it is new. Only the leader can.
   */
  default boolean ensureVolume(VolumeSpec spec) throws RejectedException {
    throw new RejectedException(
        Refuse.precondition(
            "only a deploy that the managers run can create a cluster volume; split the stack, or"
                + " create the volume and declare it as external"));
  }

  ApplyDataResponse applyData(ApplyDataRequest request) throws RejectedException;

  Service create(ServiceSpec spec) throws RejectedException;

  Service update(Service old, ServiceSpec spec) throws RejectedException;

  void remove(Service service) throws RejectedException;

  /** Records a revision. The rejection is UNIMPLEMENTED if the managers keep no revisions. */
  RecordRevisionResponse record(RecordRevisionRequest request) throws RejectedException;

  RecordRevisionResponse finish(FinishRevisionRequest request) throws RejectedException;

  RollBackStackResponse rollBack(long revision) throws RejectedException;

  /** Reports a warning to the client that requested the deploy. */
  void warn(String warning);

  /** Whether the changes so far must be committed before the next step. */
  boolean isFull();

  /**
   * Finds a pushed image that the stack may use. Only the leader can, so by default there is none.
   */
  default Optional<PushedImage> pushedImage(String image) {
    return Optional.empty();
  }
}
