package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.v1.AbortMaintenanceRequest;
import dev.swarm.v1.AdvanceMaintenanceRequest;
import dev.swarm.v1.CommandReport;
import dev.swarm.v1.GetMaintenanceRequest;
import dev.swarm.v1.MaintenanceGrpc;
import dev.swarm.v1.MaintenanceGrpc.MaintenanceBlockingStub;
import dev.swarm.v1.MaintenanceRun.State;
import dev.swarm.v1.MaintenanceStatus;
import dev.swarm.v1.NodeMaintenance.Phase;
import dev.swarm.v1.ResumeMaintenanceRequest;
import dev.swarm.v1.StartMaintenanceRequest;
import docker.swarmkit.v1.Node;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Maintains hosts one at a time, like {@code swarm node maintain}: drains a node, calls a {@link
 * HostMaintainer}, waits for the node to return, restores its availability and checks health.
 * Workers go first and the leader last.
 *
 * {@snippet :
 * swarm.maintenance().runOnAll(MaintenanceSettings.defaults(), node -> {
 *   cloud.upgradeAndReboot(node.getDescription().getHostname());
 *   return HostMaintainer.Outcome.REBOOTING;
 * });
 * }
 *
 * <p>The methods that take a maintainer block until the last node is done. They throw {@link
 * MaintenanceStoppedException} at the first failure. The managers store the progress, so any client
 * of any manager can {@link #resume} a run that stopped or whose client died.
 */
@PublicApi
public final class Maintenance {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final RetryingManagerConnection connection;

  Maintenance(RetryingManagerConnection connection) {
    this.connection = connection;
  }

  /** Maintains every node of the swarm. */
  public MaintenanceStatus runOnAll(MaintenanceSettings settings, HostMaintainer maintainer) {
    Arguments.notNull("settings", settings, "maintainer", maintainer);
    return start(StartMaintenanceRequest.newBuilder().setAll(true), settings, maintainer);
  }

  /**
   * Maintains the nodes with these names or IDs.
   *
   * @throws NotFoundException if a node does not exist
   */
  public MaintenanceStatus run(
      List<String> nodes, MaintenanceSettings settings, HostMaintainer maintainer) {
    Arguments.notNull("nodes", nodes, "settings", settings, "maintainer", maintainer);
    var request = StartMaintenanceRequest.newBuilder();
    nodes.forEach(node -> request.addNodeIds(new Nodes(connection).get(node).getId()));
    return start(request, settings, maintainer);
  }

  /** Continues the unfinished run at its current node. Its previous client loses control. */
  public MaintenanceStatus resume(MaintenanceSettings settings, HostMaintainer maintainer) {
    Arguments.notNull("settings", settings, "maintainer", maintainer);
    var request = ResumeMaintenanceRequest.newBuilder().setOptions(settings.options()).build();
    return drive(call(connection, stub -> stub.resumeMaintenance(request)), maintainer);
  }

  /** Like {@link #resume}, but restores the current node's availability and leaves it out. */
  public MaintenanceStatus skipAndResume(MaintenanceSettings settings, HostMaintainer maintainer) {
    Arguments.notNull("settings", settings, "maintainer", maintainer);
    // After a lost response, a retry must not skip a second node.
    String node = status().getCurrent().getId();
    var request =
        ResumeMaintenanceRequest.newBuilder().setOptions(settings.options()).setSkipNodeId(node);
    return drive(call(connection, stub -> stub.resumeMaintenance(request.build())), maintainer);
  }

  /** Ends the unfinished run. Its current node stays drained if work on that host has started. */
  public MaintenanceStatus abort() {
    return call(
        connection, stub -> stub.abortMaintenance(AbortMaintenanceRequest.getDefaultInstance()));
  }

  /** Returns the progress of the latest run. Its state is {@code NONE} if there has been none. */
  public MaintenanceStatus status() {
    return call(
        connection, stub -> stub.getMaintenance(GetMaintenanceRequest.getDefaultInstance()));
  }

  private MaintenanceStatus start(
      StartMaintenanceRequest.Builder request,
      MaintenanceSettings settings,
      HostMaintainer maintainer) {
    request.setOptions(settings.options());
    return drive(call(connection, stub -> stub.startMaintenance(request.build())), maintainer);
  }

  private MaintenanceStatus drive(MaintenanceStatus first, HostMaintainer maintainer) {
    // The managers may be unavailable for as long as one of them takes to reboot.
    RetryingManagerConnection longTimeoutConnection =
        connection.withTimeout(Durations.toJava(first.getOptions().getTimeout()));
    var request = AdvanceMaintenanceRequest.newBuilder().setClientId(first.getClientId());
    @Nullable Exception failure = null;
    MaintenanceStatus status = first;
    while (status.getState() == State.RUNNING) {
      MaintenanceStatus.Entry current = status.getCurrent();
      if (current.getPhase() == Phase.COMMAND
          && !request.getReport().getNodeId().equals(current.getId())) {
        Node node = new Nodes(longTimeoutConnection).byId(current.getId());
        CommandReport.Builder report =
            CommandReport.newBuilder()
                .setNodeId(node.getId())
                .setResult(CommandReport.Result.EXITED);
        try {
          report.setReboot(maintainer.maintain(node) == HostMaintainer.Outcome.REBOOTING);
        } catch (InterruptedException e) {
          throw RetryingManagerConnection.interrupted(e);
        } catch (Exception e) {
          failure = e;
          report.setResult(CommandReport.Result.THREW);
        }
        request.setReport(report);
      }
      status = call(longTimeoutConnection, stub -> stub.advanceMaintenance(request.build()));
      if (status.getState() == State.RUNNING && status.getCurrent().equals(current)) {
        RetryingManagerConnection.sleep(POLL_INTERVAL, longTimeoutConnection.deadline());
      }
    }
    if (status.getState() != State.COMPLETED) {
      throw new MaintenanceStoppedException(status, failure);
    }
    return status;
  }

  private static MaintenanceStatus call(
      RetryingManagerConnection connection,
      Function<MaintenanceBlockingStub, MaintenanceStatus> request) {
    return connection.callService(MaintenanceGrpc::newBlockingStub, request);
  }
}
