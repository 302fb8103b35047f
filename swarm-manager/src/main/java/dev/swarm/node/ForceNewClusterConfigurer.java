package dev.swarm.node;

import dev.swarm.core.control.node.ForceNewCluster;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.manager.Manager;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.ListClustersRequest;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.UpdateClusterRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Applies the settings, address pools and availability given with {@code init --force-new-cluster}.
 */
final class ForceNewClusterConfigurer {
  private static final int CALL_SECONDS_MAX = 10;
  private static final int TRIES_MAX = 5;

  private ForceNewClusterConfigurer() {}

  /**
   * Applies the init options and blocks until they are committed.
   *
   * @throws SwarmException if an option could not be applied
   */
  static void apply(Manager manager, InitSettingsApplier cluster, String nodeId) {
    try {
      settings(manager, cluster);
      networks(manager, cluster.request());
      availability(manager, cluster.request().availability(), nodeId);
    } catch (StatusRuntimeException e) {
      throw partialFailure(String.valueOf(e.getStatus().getDescription()));
    } catch (CompletionException e) {
      throw partialFailure(String.valueOf(e.getCause() == null ? e : e.getCause().getMessage()));
    }
  }

  private static SwarmException partialFailure(String why) {
    return new SwarmException(
        "this node is now the only manager, but not all other options given with"
            + " --force-new-cluster were applied (set them with \"swarm update\"): "
            + why);
  }

  private static void settings(Manager manager, InitSettingsApplier cluster) {
    ControlGrpc.ControlBlockingStub control =
        ControlGrpc.newBlockingStub(manager.localChannel())
            .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
    for (int left = TRIES_MAX; ; left--) {
      Cluster now = control.listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0);
      UpdateClusterRequest update =
          UpdateClusterRequest.newBuilder()
              .setClusterId(now.getId())
              .setClusterVersion(now.getMeta().getVersion())
              .setSpec(cluster.spec(now.getSpec()))
              .build();
      if (update.getSpec().equals(now.getSpec())) {
        return;
      }
      try {
        long version = control.updateCluster(update).getCluster().getMeta().getVersion().getIndex();
        manager.keysStored(version).toCompletableFuture().join();
        return;
      } catch (StatusRuntimeException e) {
        // The leader may have changed the cluster object concurrently.
        if (left == 0 || e.getStatus().getCode() != Status.Code.INVALID_ARGUMENT) {
          throw e;
        }
      }
    }
  }

  private static void networks(Manager manager, InitRequest request) {
    if (!request.defaultAddrPool().isEmpty() || request.dataPathPort() != 0) {
      decide(
          manager,
          ForceNewCluster.networks(
              request.defaultAddrPool(), request.subnetSize(), request.dataPathPort()));
    }
  }

  /** Ignores ACTIVE, the clients' default, because applying it would undo a drain. */
  private static void availability(
      Manager manager, NodeSpec.Availability availability, String nodeId) {
    if (availability != NodeSpec.Availability.ACTIVE) {
      decide(manager, ForceNewCluster.availability(nodeId, availability));
    }
  }

  private static void decide(Manager manager, Decision<Snapshot> decision) {
    var _ = manager.requests().submit(decision).toCompletableFuture().join();
  }
}
