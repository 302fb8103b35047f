package dev.swarm.manager.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import docker.swarmkit.v1.UpdateTaskStatusRequest;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DockerEngineRestartTest {
  private final DispatcherFixture fixture = new DispatcherFixture();
  private final NodeId node = fixture.node("n1");
  private String session = "";

  private void register(String earlierSession, String bootId) {
    SessionRequest.Builder request = SessionRequest.newBuilder().setSessionId(earlierSession);
    request
        .getDescriptionBuilder()
        .setHostname("n1")
        .setBootId(bootId)
        .getEngineBuilder()
        .addPluginsBuilder()
        .setType("Network")
        .setName("overlay");
    var _ =
        fixture.dispatcher.session(
            node,
            "192.0.2.9",
            request.build(),
            new StreamReceiver<SessionMessage>() {
              @Override
              public void next(SessionMessage message) {
                session = message.getSessionId();
              }

              @Override
              public void closed(String cause) {}
            });
    fixture.time.pass(DispatcherFixture.SOON);
  }

  @ParameterizedTest
  @CsvSource({
    "true, '', 0, FAILED",
    "true, '', 61, COMPLETE",
    "false, '', 0, COMPLETE",
    "true, native, 0, COMPLETE"
  })
  void completionIsAFailureOnlyJustAfterADockerEngineRestarted(
      boolean restarted, String bootId, int seconds, TaskState expected) {
    register("", bootId);
    TaskId task = fixture.tasks(fixture.service("web", 1, 0)).getFirst().id();
    fixture.report(task, TaskState.RUNNING);

    register(restarted ? "" : session, bootId);
    for (int i = 0; i < seconds; i++) {
      var _ =
          fixture.dispatcher.heartbeat(
              node, HeartbeatRequest.newBuilder().setSessionId(session).build());
      fixture.time.pass(Duration.ofSeconds(1));
    }
    UpdateTaskStatusRequest.Builder report =
        UpdateTaskStatusRequest.newBuilder().setSessionId(session);
    report
        .addUpdatesBuilder()
        .setTaskId(task.value())
        .getStatusBuilder()
        .setState(docker.swarmkit.v1.TaskState.COMPLETE);
    var _ = fixture.dispatcher.updateTaskStatus(node, report.build());
    fixture.time.pass(DispatcherFixture.SOON);

    assertEquals(expected, fixture.snapshot().tasks().find(task).orElseThrow().state());
  }
}
