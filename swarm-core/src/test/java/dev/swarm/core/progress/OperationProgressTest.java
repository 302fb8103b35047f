package dev.swarm.core.progress;

import static dev.swarm.core.progress.Progresses.done;
import static dev.swarm.core.progress.Progresses.failed;
import static dev.swarm.core.progress.Progresses.waiting;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.swarm.v1.DrainStatus;
import dev.swarm.v1.ListMovesResponse;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.Progress;
import dev.swarm.v1.VolumeMove;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeTLSInfo;
import docker.swarmkit.v1.Task;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the progress of the operations other than service updates and deploys. */
class OperationProgressTest {
  private static final String PG = "name: 'pg' source_node_name: 'a' destination_node_name: 'b' ";
  private static final String RUNNING = "id: 't1' node_id: 'n1' status { state: RUNNING }";

  private static <M extends Message> M parse(Class<M> type, String text) {
    try {
      return TextFormat.parse(text, type);
    } catch (TextFormat.ParseException e) {
      throw new AssertionError(e);
    }
  }

  private static Progress drain(String text) {
    return DrainProgress.of(parse(DrainStatus.class, "hostname: 'a' " + text));
  }

  private static VolumeMove move(String text) {
    return parse(VolumeMove.class, PG + text);
  }

  private static Node node(String text) {
    return parse(Node.class, text);
  }

  @Test
  void drainWaitsForItsVolumesAndTasksAndFailsIfCancelled() {
    assertEquals(
        waiting("volume pg: copying; web.2: queued"),
        drain(
            "draining: true volume_moves { name: 'pg' message: 'copying' }"
                + " tasks { name: 'web.1' done: true } tasks { name: 'web.2' message: 'queued' }"));
    assertEquals(done(), drain("draining: true complete: true tasks { done: true forced: true }"));
    assertEquals(
        failed("cannot wait for the drain of node a: its availability is not drain"), drain(""));
  }

  @Test
  void volumeErrorFailsADrainOnlyOnceNoVolumeMoves() {
    String status = "draining: true volume_errors: 'no room' volume_moves { ended: %s }";
    assertEquals(Progress.State.WAITING, drain(status.formatted(false)).getState());
    assertEquals(Progress.State.FAILED, drain(status.formatted(true)).getState());
  }

  @Test
  void longListOfObstaclesIsCounted() {
    assertEquals(
        waiting("x; ".repeat(10) + "and 2 more"),
        Progresses.waitingForAll(Collections.nCopies(12, "x")));
  }

  @Test
  void volumeMoveIsDoneOnlyIfTheAwaitedMoveSucceeded() {
    assertEquals(waiting("copying"), MoveProgress.of(move("message: 'copying'")));
    assertEquals(done(), MoveProgress.of(move("state: DONE ended: true")));
    assertEquals(
        failed("cannot move volume pg from a to b: full"),
        MoveProgress.of(move("state: FAILED ended: true message: 'full'")));
    assertEquals(
        failed("the move of volume pg from a to b was cancelled"),
        MoveProgress.of(move("state: CANCELLED ended: true")));
    assertEquals(
        Progress.State.FAILED,
        MoveProgress.of(move("id: 'm1'"), move("id: 'm2' state: DONE ended: true")).getState());
  }

  @Test
  void taskMovesFailOnlyForPlannedReplicasAndAfterAllServicesHaveEnded() {
    PolledMoves moves =
        new PolledMoves(
            parse(
                MovePlan.class,
                "moves { service_id: 's1' task_id: 't1' name: 'web.2' from_node: 'a' } moves {"
                    + " service_id: 's2' name: 'db.1' }"));
    moves.update(
        "s1",
        parse(ListMovesResponse.class, "failures: ['web.2 failed on b', 'web.21 failed on b']"),
        Set.of("t1"));
    moves.update(
        "s2",
        parse(ListMovesResponse.class, "remaining: 1 active { name: 'db.1' status: 'busy' }"),
        Set.of());
    assertEquals(List.of("s2"), moves.unfinished());
    assertEquals(waiting("db.1: busy"), moves.progress());

    moves.removed("s2");
    assertEquals(
        failed("web.2 failed on b\nweb.2 was not replaced and still runs on a"), moves.progress());
    assertEquals(done(), new PolledMoves(MovePlan.getDefaultInstance()).progress());
  }

  @Test
  void promotedNodeIsReadyOnceItIsAReachableManager() {
    String promoted = "status { state: READY } spec { desired_role: MANAGER } ";
    assertEquals(
        waiting("the node's state is down"), NodeProgress.ready(node("status { state: DOWN }")));
    assertEquals(waiting("the node is still a worker"), NodeProgress.ready(node(promoted)));
    assertEquals(
        Progress.State.WAITING, NodeProgress.ready(node(promoted + "role: MANAGER")).getState());
    assertEquals(
        done(),
        NodeProgress.ready(
            node(promoted + "role: MANAGER manager_status { reachability: REACHABLE }")));
  }

  @Test
  void waitForAnEmptyNodeFailsOnlyIfItsDrainIsCancelledWhileTasksRemain() {
    Node active = node("");
    Node drained = node("spec { availability: DRAIN }");
    List<Task> tasks = List.of(parse(Task.class, RUNNING));
    String message = NodeProgress.emptied(drained, drained, tasks).getMessage();
    assertTrue(message.endsWith("task t1 is still running on node n1"), message);
    assertEquals(Progress.State.WAITING, NodeProgress.emptied(active, active, tasks).getState());
    assertEquals(Progress.State.FAILED, NodeProgress.emptied(drained, active, tasks).getState());
    assertEquals(
        done(),
        NodeProgress.emptied(
            drained, active, List.of(parse(Task.class, "status { state: SHUTDOWN }"))));
  }

  private static Progress rotation(boolean rotating, String state, String tls) {
    return new RootRotationProgress(
            parse(NodeTLSInfo.class, "trust_root: 'r' cert_issuer_public_key: 'k'"),
            rotating,
            List.of(
                node(
                    "status { state: %s } description { hostname: 'a' tls_info { %s } }"
                        .formatted(state, tls))))
        .progress();
  }

  @Test
  void rootRotationWaitsForCertificatesThenTheLeaderThenTrustRoots() {
    String issued = "cert_issuer_public_key: 'k' ";
    assertEquals(waiting("node a is down: start or remove it"), rotation(true, "DOWN", ""));
    assertEquals(waiting("node a has no new certificate"), rotation(true, "READY", ""));
    assertEquals(
        waiting("the leader has not replaced the root CA yet"), rotation(true, "READY", issued));
    assertEquals(waiting("node a has the old root CA"), rotation(false, "READY", issued));
    assertEquals(done(), rotation(false, "READY", issued + "trust_root: 'r'"));
  }
}
