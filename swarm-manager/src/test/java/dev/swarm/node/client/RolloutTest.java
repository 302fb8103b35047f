package dev.swarm.node.client;

import static dev.swarm.node.client.ImageEngine.TIMEOUT;
import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.testkit.TestCluster;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RolloutTest {
  @AutoClose private final TestCluster cluster = TestCluster.start(0, node -> new ImageEngine());
  private final SwarmClient client = cluster.client();
  private final String first = cluster.addNode("first").id();

  private String explanation(Rollout rollout, String expected) {
    cluster.advance(Duration.ofSeconds(1));
    String message =
        String.valueOf(
            assertThrows(
                    WaitTimeoutException.class, () -> rollout.awaitRunning(Duration.ofMillis(50)))
                .getMessage());
    assertTrue(message.contains(expected), message);
    return message;
  }

  private static void monitor(ServiceBuilder service, Duration period, FailureAction action) {
    service.spec(spec ->
        spec.getUpdateBuilder().setMonitor(Durations.toWire(period)).setFailureAction(action));
  }

  @Test
  void awaitRunningReturnsCurrentTasksAfterCreateScaleAndUpdate() {
    ServiceBuilder web = container("web", "nginx:1").replicas(3);
    monitor(web, Duration.ofMillis(1), FailureAction.PAUSE);

    assertEquals(3, client.services().create(web).awaitRunning(TIMEOUT).size());
    assertEquals(2, client.services().scale("web", 2).awaitRunning(TIMEOUT).size());
    List<Task> updated =
        client.services().update("web", w -> w.image("nginx:2")).awaitRunning(TIMEOUT);

    assertEquals(
        List.of("nginx:2", "nginx:2"),
        updated.stream().map(task -> task.getSpec().getContainer().getImage()).toList());
    assertEquals(List.of(), client.services().scale("web", 0).awaitRunning(TIMEOUT));
  }

  @Test
  void awaitRunningAfterADrainReturnsOnlyReplacementTasks() {
    Rollout web =
        client
            .services()
            .create(
                container("web", "nginx").replicas(2).restart(RestartCondition.ANY, Duration.ZERO));
    web.awaitRunning(TIMEOUT);
    String second = cluster.addNode("second").id();

    client.nodes().setAvailability("first", NodeSpec.Availability.DRAIN);

    assertEquals(
        List.of(second, second), web.awaitRunning(TIMEOUT).stream().map(Task::getNodeId).toList());
    client.nodes().awaitDrained("first", TIMEOUT);
    assertTrue(
        client.tasks().onNode(first).stream()
            .allMatch(task -> task.getStatus().getStateValue() > TaskState.RUNNING_VALUE));
  }

  @Test
  void globalServiceRunsOnEveryWorker() {
    cluster.addNode("second");

    Rollout agent = client.services().create(container("agent", "nginx").global());

    assertEquals(2, agent.awaitRunning(TIMEOUT).size());
  }

  @Test
  void globalUpdateDoesNotWaitForAPausedNode() {
    String second = cluster.addNode("second").id();
    ServiceBuilder agent = container("agent", "nginx:1").global().constraint("node.role==worker");
    monitor(agent, Duration.ofMillis(1), FailureAction.PAUSE);
    client.services().create(agent).awaitRunning(TIMEOUT);
    client.nodes().setAvailability("first", NodeSpec.Availability.PAUSE);

    List<Task> updated =
        client.services().update("agent", a -> a.image("nginx:2")).awaitRunning(TIMEOUT);

    assertEquals(List.of(second), updated.stream().map(Task::getNodeId).toList());
  }

  @Test
  void timeoutExplainsWhyATaskIsNotScheduled() {
    Rollout web =
        client.services().create(container("web", "nginx").constraint("node.labels.disk==ssd"));

    String message = explanation(web, "task web.1: no suitable node");

    assertTrue(
        message.startsWith(
            "timed out after 50 ms waiting for service web to run: 0 of 1 tasks are running"),
        message);
  }

  @Test
  void timeoutShowsTheErrorOfACrashingTask() {
    ServiceBuilder crashing =
        container("web", "fail").restart(RestartCondition.ANY, Duration.ofHours(1));
    Rollout web = client.services().create(crashing);
    explanation(web, "task web.1 on node first: java.lang.IllegalStateException: out of cheese");
  }

  @Test
  void pausedOrRolledBackUpdateFailsTheWait() {
    for (FailureAction action : List.of(FailureAction.PAUSE, FailureAction.ROLLBACK)) {
      String name = action.name().toLowerCase(Locale.ROOT);
      ServiceBuilder service = container(name, "nginx");
      monitor(service, Duration.ofHours(1), action);
      client.services().create(service).awaitRunning(TIMEOUT);

      Rollout broken = client.services().update(name, s -> s.image("fail"));

      String message =
          String.valueOf(
              assertThrows(RolloutFailedException.class, () -> broken.awaitRunning(TIMEOUT))
                  .getMessage());
      assertTrue(
          message.contains(".1 on node first: java.lang.IllegalStateException: out of"), message);
    }
  }

  @Test
  void awaitCompletionReturnsCompletedTasksOrThrowsIfAJobFails() {
    Rollout job = client.services().create(container("good", "exit").job(3, 2));
    Rollout broken =
        client
            .services()
            .create(
                container("bad", "fail").job(1, 1).restart(RestartCondition.NONE, Duration.ZERO));

    assertEquals(3, job.awaitCompletion(TIMEOUT).size());
    assertThrows(IllegalStateException.class, () -> job.awaitRunning(TIMEOUT));
    String message =
        String.valueOf(
            assertThrows(RolloutFailedException.class, () -> broken.awaitCompletion(TIMEOUT))
                .getMessage());
    assertTrue(message.contains("out of cheese"), message);
  }
}
