package dev.swarm.manager.dispatcher;

import static dev.swarm.manager.dispatcher.AssignmentQueue.BATCH_INTERVAL;
import static dev.swarm.manager.dispatcher.AssignmentQueue.BATCH_NODES;
import static dev.swarm.manager.dispatcher.AssignmentQueue.IMMEDIATE_NODES_MAX;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.sim.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AssignmentQueueTest {
  private static final int MANY = 3 * IMMEDIATE_NODES_MAX;

  private final VirtualTime time = new VirtualTime();
  private final List<String> messages = new ArrayList<>();
  private final AssignmentQueue queue =
      new AssignmentQueue(
          time,
          (node, tasks) ->
              messages.add(node.value() + " " + tasks.stream().map(TaskId::value).toList()));

  private static Map<NodeId, List<TaskId>> changes(int nodes, String task) {
    Map<NodeId, List<TaskId>> changes = new LinkedHashMap<>();
    for (int i = 0; i < nodes; i++) {
      changes.put(new NodeId("n" + i), List.of(new TaskId(task)));
    }
    return changes;
  }

  @Test
  void changesForFewNodesAreSentImmediately() {
    assertEquals(IMMEDIATE_NODES_MAX, queue.add(changes(IMMEDIATE_NODES_MAX, "a")));
    queue.add(changes(1, "b"));
    assertEquals(IMMEDIATE_NODES_MAX + 1, messages.size());
  }

  @Test
  void changesForManyNodesAreSentInBatchesAtAFixedRate() {
    queue.add(changes(MANY, "a"));
    queue.add(changes(MANY, "b"));
    assertEquals(BATCH_NODES, messages.size());
    time.pass(BATCH_INTERVAL.multipliedBy(4));
    assertEquals(5 * BATCH_NODES, messages.size());
  }

  @Test
  void waitingNodeGetsAllItsChangesInOneMessageAndKeepsItsPosition() {
    queue.add(changes(MANY, "a"));
    queue.add(changes(MANY, "b"));
    time.pass(Duration.ofMinutes(1));
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      expected.add("n" + i + (i < BATCH_NODES ? " [a]" : " [a, b]"));
    }
    for (int i = 0; i < BATCH_NODES; i++) {
      expected.add("n" + i + " [b]");
    }
    assertEquals(expected, messages);
  }

  @Test
  void changesAreSentImmediatelyAgainAfterTheQueueEmpties() {
    queue.add(changes(MANY, "a"));
    time.pass(Duration.ofMinutes(1));
    messages.clear();
    queue.add(changes(1, "b"));
    assertEquals(List.of("n0 [b]"), messages);
  }
}
