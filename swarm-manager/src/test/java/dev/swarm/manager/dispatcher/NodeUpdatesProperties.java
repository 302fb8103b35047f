package dev.swarm.manager.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeSpec.Availability;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

/**
 * Property test of node update streams with random changes and slow readers: each view matches the
 * committed state at its index, networks precede their tasks, and all nodes converge.
 */
class NodeUpdatesProperties {
  private static final int NODES = 4;

  @Property(tries = 60)
  void allNodesConvergeToLatestNetworkState(@ForAll @Size(max = 40) List<Integer> numbers) {
    DispatcherFixture fixture = new DispatcherFixture();
    List<FakeNodeUpdateReceiver> followers = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      followers.add(
          new FakeNodeUpdateReceiver(fixture, fixture.node("node" + i), "192.0.2." + (i + 1))
              .connect());
    }
    fixture.network("a");
    fixture.network("b");
    for (int number : numbers) {
      move(fixture, followers, new Random(number));
    }
    for (FakeNodeUpdateReceiver follower : followers) {
      follower.busy(false);
      assertEquals("", follower.closed);
      follower.assertUpToDate();
    }
  }

  private static void move(
      DispatcherFixture fixture, List<FakeNodeUpdateReceiver> followers, Random dice) {
    FakeNodeUpdateReceiver follower = followers.get(dice.nextInt(NODES));
    switch (dice.nextInt(8)) {
      case 0, 1 -> {
        List<String> networks = new ArrayList<>(List.of("a", "b"));
        networks.removeIf(_ -> dice.nextInt(3) == 0);
        fixture.service(
            "s" + dice.nextInt(3),
            dice.nextInt(6),
            dice.nextInt(3) * 8000,
            networks.toArray(String[]::new));
      }
      case 2, 3, 4 -> report(fixture, dice);
      case 5 -> follower.busy(!follower.busy);
      case 6 -> {
        if (!follower.busy) {
          follower.readsPacked = dice.nextInt(4) > 0;
          follower.follow();
        }
      }
      default -> {
        Node node = fixture.snapshot().nodes().find(follower.node).orElseThrow();
        fixture.commit(
            new Change.PutNode(
                node.withSpec(
                    node.spec().toBuilder()
                        .setAvailability(
                            node.isDrained() ? Availability.ACTIVE : Availability.DRAIN)
                        .build())));
      }
    }
  }

  private static void report(DispatcherFixture fixture, Random dice) {
    List<Task> tasks =
        fixture.snapshot().tasks().stream()
            .filter(task -> task.isDispatched() && !task.state().isTerminal())
            .sorted(Comparator.comparing(Task::id))
            .toList();
    if (!tasks.isEmpty()) {
      Task task = tasks.get(dice.nextInt(tasks.size()));
      fixture.report(
          task.id(),
          !task.isRunnable()
              ? TaskState.SHUTDOWN
              : dice.nextInt(3) == 0 ? TaskState.FAILED : TaskState.RUNNING);
    }
  }
}
