package dev.swarm.manager.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.UpdateTaskStatusRequest;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ReturningNodeTest {
  private final DispatcherFixture fixture = new DispatcherFixture();
  private final NodeId node = fixture.node("n1");
  private String session = "";

  private void register(NodeId id) {
    var _ =
        fixture.dispatcher.session(
            id,
            "192.0.2.9",
            SessionRequest.getDefaultInstance(),
            new StreamReceiver<SessionMessage>() {
              @Override
              public void next(SessionMessage message) {
                if (id.equals(node)) {
                  session = message.getSessionId();
                }
              }

              @Override
              public void closed(String cause) {}
            });
    fixture.time.pass(DispatcherFixture.SOON);
  }

  private void report(TaskId task, TaskState state) {
    UpdateTaskStatusRequest.Builder report =
        UpdateTaskStatusRequest.newBuilder().setSessionId(session);
    report.addUpdatesBuilder().setTaskId(task.value()).getStatusBuilder().setState(state);
    var _ = fixture.dispatcher.updateTaskStatus(node, report.build());
    fixture.time.pass(DispatcherFixture.SOON);
  }

  private List<TaskId> runnable(ServiceId service) {
    return fixture.tasks(service).stream().filter(Task::isRunnable).map(Task::id).toList();
  }

  @ParameterizedTest
  @EnumSource(names = {"RUNNING", "FAILED"})
  void standInIsCancelledOnlyIfTheNodeReportsThatItsTaskRuns(TaskState reported) {
    register(node);
    ServiceId web = fixture.service("web", 1, 0);
    TaskId original = runnable(web).getFirst();
    report(original, TaskState.RUNNING);
    register(fixture.node("n2"));
    var _ = fixture.control.submit(NodeDecisions.down(List.of(node), "partitioned"));
    fixture.time.pass(DispatcherFixture.SOON);
    TaskId standIn = runnable(web).getLast();
    assertEquals(List.of(original, standIn), runnable(web));

    register(node);
    report(original, reported);
    assertEquals(List.of(reported == TaskState.RUNNING ? original : standIn), runnable(web));
  }
}
