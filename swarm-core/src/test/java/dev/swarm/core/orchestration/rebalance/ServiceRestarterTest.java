package dev.swarm.core.orchestration.rebalance;

import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.port;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.SystemService;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.v1.ListMovesRequest;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.RestartServiceRequest;
import docker.swarmkit.v1.NodeSpec.Availability;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ServiceRestarterTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final MoveFixture moves = new MoveFixture(cluster);
  private final NodeId a = cluster.node("a");
  private final NodeId b = cluster.node("b");

  private static RestartServiceRequest.Builder request(ServiceId service, NodeId node) {
    return RestartServiceRequest.newBuilder().setServiceId(service.value()).setNodeId(node.value());
  }

  /** Restarts tasks and returns the nodes of the new ones. */
  private List<NodeId> restart(ServiceId service, RestartServiceRequest.Builder request) {
    List<TaskId> before = cluster.liveTasks(service).stream().map(Task::id).toList();
    cluster.accept(ServiceRestarter.restart(request.build()));
    moves.finish();
    return cluster.liveTasks(service).stream()
        .filter(task -> !before.contains(task.id()))
        .map(Task::node)
        .sorted()
        .toList();
  }

  private String rejection(ServiceId service, NodeId node) {
    return moves.rejection(ServiceRestarter.restart(request(service, node).build()));
  }

  @Test
  void restartReplacesEveryTaskOnItsNodeAndKeepsTheService() {
    ServiceId db = cluster.running(volume(replicated("db", 4), "data"));
    cluster.node("c");
    Service before = cluster.service(db);
    assertEquals(List.of(a, a, b, b), restart(db, request(db, NodeId.NONE)));
    assertEquals(before, cluster.service(db));
  }

  @Test
  void restartOnOneNodeLeavesTheOtherTasks() {
    ServiceId agent = cluster.running(global("agent"));
    assertEquals(List.of(b), restart(agent, request(agent, b)));
    assertEquals(Map.of("a", 1, "b", 1), moves.counts(agent));
  }

  @Test
  void systemServiceWithAHostPortRestartsOnPausedAndDrainedNodes() {
    ServiceId agent =
        cluster.running(label(port(global("agent"), 9100), SystemService.LABEL, "true"));
    cluster.availability(a, Availability.PAUSE);
    cluster.availability(b, Availability.DRAIN);
    cluster.run();
    assertEquals(List.of(a, b), restart(agent, request(agent, NodeId.NONE)));
  }

  @Test
  void repeatedRequestWithATimeLimitRestartsNothingTwice() {
    ServiceId web = cluster.running(replicated("web", 2));
    var request = request(web, NodeId.NONE).setCreatedUntil(Durations.toWire(cluster.now()));
    cluster.advanceTime(Duration.ofSeconds(1));
    assertEquals(List.of(a, b), restart(web, request));
    assertEquals(List.of(), restart(web, request));
  }

  @Test
  void replicaThatWaitsForItsRestartDelayDoesNotCountAsRestarted() {
    ServiceId web = cluster.running(replicated("web", 1));
    cluster.report(cluster.only(cluster.liveTasks(web)).id(), TaskState.FAILED);
    cluster.settle();
    assertTrue(rejection(web, NodeId.NONE).contains("it has no running task"));
  }

  @Test
  void replacementThatExitsWithCodeZeroIsReportedAsAFailure() {
    ServiceId web = cluster.running(replicated("web", 1));
    cluster.advanceTime(Duration.ofSeconds(1));
    MovePlan plan = cluster.accept(ServiceRestarter.restart(request(web, NodeId.NONE).build()));
    cluster.run();
    cluster.report(cluster.only(cluster.liveTasks(web)).id(), TaskState.COMPLETE);
    cluster.settle();

    var progress =
        ListMovesRequest.newBuilder()
            .setServiceId(web.value())
            .setSinceMillis(plan.getStartedAtMillis())
            .build();
    assertEquals(
        List.of("web.1 failed on a: the new task exited"),
        cluster
            .accept((draft, context) -> MoveRequests.list(draft, progress, context.now()))
            .getFailuresList());
  }

  @Test
  void impossibleRestartsAreRejectedWithTheCause() {
    ServiceId web = cluster.running(replicated("web", 1));
    assertEquals("cannot restart service web: it has no running task on node b", rejection(web, b));
    assertEquals("node c not found", rejection(web, new NodeId("c")));
    assertTrue(rejection(cluster.job(job("once", 1, 1)), NodeId.NONE).contains("it is a job"));
    cluster.update(web, image(replicated("web", 1), "two"));
    cluster.settle();
    assertTrue(rejection(web, NodeId.NONE).contains("an update is in progress"));
  }
}
