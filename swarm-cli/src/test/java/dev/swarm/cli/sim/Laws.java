package dev.swarm.cli.sim;

import dev.swarm.core.codec.EntryCodec;
import dev.swarm.core.codec.ImageReader;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.NetworkStates;
import dev.swarm.core.network.NetworkView;
import dev.swarm.core.port.StateMachine;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.NodeRole;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks all invariants after each Raft entry, when the first manager applies it, and verifies that
 * all managers reach the same state.
 */
final class Laws {
  private static final int COMPARE_EVERY = 16;

  /** The number of past snapshots kept. No agent receives an older state. */
  private static final int HISTORY_MAX = 5000;

  /** An invariant that is checked on the cluster state before and after each Raft entry. */
  interface Law {
    void check(Snapshot before, Snapshot after);
  }

  private final World world;
  private final List<Law> laws;
  private final OverlapLaw overlaps;
  private final Map<Integer, Integer> images = new HashMap<>();
  private final Map<Long, Snapshot> history = new HashMap<>();
  private Snapshot newest = Snapshot.EMPTY;
  private int positions;
  private long lastEntryNanos;

  Laws(World world) {
    this.world = world;
    overlaps = new OverlapLaw(world);
    laws =
        new ArrayList<>(
            List.of(
                new TaskLaw(world),
                new SlotLaw(world),
                new RoomLaw(world),
                new PlacementLaw(world),
                new AddressLaw(world),
                new HeardLaw(world),
                new RootLaw(world),
                overlaps,
                new RescheduleLaw(world),
                new AffinityLaw(world)));
  }

  OverlapLaw overlaps() {
    return overlaps;
  }

  /** Checks an additional invariant during {@code action}. */
  void whileChecking(Law law, Runnable action) {
    laws.add(law);
    action.run();
    laws.removeLast();
  }

  /** Returns the newest state that any manager has reached. */
  Snapshot newest() {
    return newest;
  }

  /** Returns the network view that the node should have at that index. */
  NetworkView networksOf(NodeId node, long index) {
    Snapshot at = history.getOrDefault(index, Snapshot.EMPTY);
    return NetworkStates.of(at).view(node, NetworkStates.partsOf(at, node));
  }

  long lastEntryNanos() {
    return lastEntryNanos;
  }

  /** Runs the checks after {@code manager} applied the entry at the 1-based {@code position}. */
  void applied(int manager, int position, StateMachine machine) {
    SimManager.Process process = world.manager(manager).process().orElseThrow();
    Snapshot snapshot = process.control().snapshot();
    if (position % COMPARE_EVERY == 0) {
      compare(manager, position, machine);
    }
    if (position > positions) {
      positions = position;
      lastEntryNanos = world.time().nanoTime();
      byte[] entry = world.raft().entry(position - 1);
      world
          .trace()
          .note(
              lastEntryNanos,
              Arrays.hashCode(entry),
              () -> "m%d applies %d: %s".formatted(manager, position, text(entry)));
      Snapshot before = newest;
      newest = snapshot;
      if (world.networks().isPresent()) {
        history.put(snapshot.index(), snapshot);
        history.remove(snapshot.index() - HISTORY_MAX);
      }
      laws.forEach(law -> law.check(before, snapshot));
      votersAreManagers();
      world.workload().check(snapshot);
    } else if (process.leads() && world.raft().leads(manager)) {
      world.workload().check(snapshot); // a deposed leader may lag before it notices
    }
  }

  /** Checks that every Raft voter has the manager role. */
  private void votersAreManagers() {
    for (SimManager manager : world.managers()) {
      Node node = newest.nodes().get(manager.nodeId());
      if (node != null && node.role() != NodeRole.MANAGER && world.raft().votes(manager.index())) {
        world.broken("m" + manager.index() + " votes and is a worker");
      }
    }
  }

  private static String text(byte[] entry) {
    EntryCodec.Decoded decoded = EntryCodec.decode(entry);
    StringBuilder out = new StringBuilder("#" + decoded.sequence());
    decoded.changes().forEach(change -> out.append("\n               ").append(Words.of(change)));
    return out.toString();
  }

  private void compare(int manager, int position, StateMachine machine) {
    try {
      int hash = Arrays.hashCode(SimLog.bytesOf(machine));
      Integer known = images.putIfAbsent(position, hash);
      if (known != null && known != hash) {
        world.broken("m" + manager + " has another state than others after entry " + position);
      }
    } catch (IOException e) {
      world.fault(e);
    }
  }

  /** Checks that all managers have the same final state, and that it survives serialization. */
  void atRest() {
    byte[] first = {};
    for (SimManager manager : world.managers()) {
      if (manager.process().isEmpty()) {
        continue; // demoted to a worker
      }
      SimManager.Process process = manager.process().get();
      try {
        byte[] image = SimLog.bytesOf(process.control().stateMachine());
        if (first.length > 0 && !Arrays.equals(first, image)) {
          throw new AssertionError("m" + manager.index() + " differs from the others at rest");
        }
        first = image;
        Snapshot read = ImageReader.read(new ByteArrayInputStream(image));
        if (!Plain.of(read).equals(Plain.of(process.control().snapshot()))) {
          throw new AssertionError(
              "an image of m%d reads back as something else: %s"
                  .formatted(
                      manager.index(),
                      Plain.difference(Plain.of(process.control().snapshot()), Plain.of(read))));
        }
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }
  }
}
