package dev.swarm.cli.sim;

import com.google.protobuf.Message;
import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.Deployment;
import docker.swarmkit.v1.CreateServiceResponse;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceResponse;
import io.grpc.MethodDescriptor;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Remembers the acknowledged requests, and checks that no acknowledged change of a service is lost.
 */
final class AcknowledgedWrites {
  private record Write(Operation by, docker.swarmkit.v1.Service service) {}

  private final Simulation simulation;
  private final Set<String> methods = new HashSet<>();
  private final Set<Operation> changing = new HashSet<>();
  private final Map<String, Write> latest = new TreeMap<>();
  private final Set<String> removed = new TreeSet<>();

  AcknowledgedWrites(Simulation simulation) {
    this.simulation = simulation;
  }

  static boolean isRead(String method) {
    return method.startsWith("Get") || method.startsWith("List");
  }

  void add(Operation by, MethodDescriptor<?, ?> method, Message request, Message reply) {
    methods.add(method.getFullMethodName());
    if (!isRead(Objects.requireNonNull(method.getBareMethodName()))) {
      changing.add(by);
    }
    if (reply instanceof CreateServiceResponse created) {
      latest.put(created.getService().getId(), new Write(by, created.getService()));
    } else if (reply instanceof UpdateServiceResponse updated) {
      latest.put(updated.getService().getId(), new Write(by, updated.getService()));
    } else if (request instanceof RemoveServiceRequest removal) {
      removed.add(removal.getServiceId());
    }
  }

  /** Records a request that has succeeded, and that changes no object. */
  void add(MethodDescriptor<?, ?> method) {
    methods.add(method.getFullMethodName());
  }

  /** Returns the full names of the methods that have succeeded. */
  Set<String> methods() {
    return methods;
  }

  boolean hasChanged(Operation operation) {
    return changing.contains(operation);
  }

  /** A restore undoes the changes since its backup. */
  void forgetServices() {
    latest.clear();
    removed.clear();
  }

  void check(Snapshot state) {
    removed.stream()
        .filter(id -> state.services().contains(new ServiceId(id)))
        .forEach(id -> simulation.reportViolation("service " + id + " was removed and is back"));
    latest.values().removeIf(write -> !holds(write, state));
  }

  /**
   * Returns whether the state still shows the write. If it does not, something must explain that.
   */
  private boolean holds(Write write, Snapshot state) {
    Optional<Service> stored = state.services().find(new ServiceId(write.service().getId()));
    if (stored
        .map(service -> usersPart(service.spec()))
        .filter(usersPart(write.service().getSpec())::equals)
        .isPresent()) {
      return true;
    }
    String name = write.service().getSpec().getAnnotations().getName();
    boolean older =
        stored
            .filter(service ->
                service.meta().version() < write.service().getMeta().getVersion().getIndex())
            .isPresent();
    boolean rolledBack =
        stored
            .flatMap(Service::updateStatus)
            .filter(status -> status.getState().name().startsWith("ROLLBACK"))
            .isPresent();
    boolean overwritten =
        simulation
            .commandsSince(write.by().began())
            .anyMatch(other ->
                other != write.by()
                    && other.concerns(name)
                    && (stored.isPresent()
                        || other.is("swarm service rm")
                        || !other.mentions(name)));
    if (older
        || !(rolledBack
            || overwritten
            || isDeclaredByBuild(name)
            || isOverwrittenByRepeatedDeploy(write, state)
            || isUndoneByRestoredDeploy(write, state))) {
      simulation.reportViolation("an acknowledged change of service " + name + " is lost");
    }
    return false;
  }

  /** If a deploy was refused, its repetition can start it, and does not wait for it. */
  private boolean isOverwrittenByRepeatedDeploy(Write write, Snapshot state) {
    String stack = StackLabel.of(write.service().getSpec().getAnnotations());
    return state.table(StoredKinds.DEPLOYS).find(stack).stream()
        .anyMatch(deploy ->
            simulation
                .history()
                .operations()
                .filter(
                    one -> one.is("swarm stack deploy") && one.result() == Operation.Result.REFUSED)
                .flatMap(one -> one.messages(DeployRequest.class))
                .anyMatch(request -> request.getId().equals(deploy.deployment().getId())));
  }

  /** A deploy from a backup can still roll its stack back, although its command has ended. */
  private boolean isUndoneByRestoredDeploy(Write write, Snapshot state) {
    return simulation.history().operations().anyMatch(one -> one.is("swarm restore"))
        && state
            .table(StoredKinds.DEPLOYS)
            .find(StackLabel.of(write.service().getSpec().getAnnotations()))
            .filter(deploy -> deploy.deployment().getState() == Deployment.State.ROLLING_BACK)
            .isPresent();
  }

  /** The leader puts a stored declaration into effect when the copies' versions change. */
  private boolean isDeclaredByBuild(String service) {
    return simulation
        .history()
        .operations()
        .filter(one -> one.is("client declare") && one.mentions(service))
        .map(Operation::line)
        .anyMatch(line -> !line.has("customer") && !line.operands().get(1).equals("0"));
  }

  /** The leader rewrites parts of the proxy's service with each new route or certificate. */
  private static ServiceSpec usersPart(ServiceSpec spec) {
    if (!spec.getAnnotations().getName().equals("swarm-proxy")) {
      return spec;
    }
    ServiceSpec.Builder own = spec.toBuilder();
    own.getTaskBuilder().clearNetworks().getContainerBuilder().clearConfigs().clearSecrets();
    return own.build();
  }
}
