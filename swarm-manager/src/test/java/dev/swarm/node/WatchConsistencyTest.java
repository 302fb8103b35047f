package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.await;
import static dev.swarm.node.client.Specs.container;
import static dev.swarm.node.client.Specs.overlay;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.Message;
import dev.swarm.node.client.Event;
import dev.swarm.node.client.ObjectWatch;
import dev.swarm.node.client.Requeue;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.node.client.SwarmObjects;
import dev.swarm.testing.TestSuite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the caches of all kinds with their listings, on real managers. */
class WatchConsistencyTest {
  /** A watch, and the objects that its listener's events add up to. */
  private record Mirror(
      SwarmObjects<?> objects, Map<String, String> labels, ObjectWatch<?> watch, Set<?> reported) {
    static <T extends Message> Mirror of(SwarmObjects<T> objects, Map<String, String> labels) {
      Set<T> reported = ConcurrentHashMap.newKeySet();
      ObjectWatch<T> watch =
          objects.watch(
              labels,
              event -> {
                switch (event) {
                  case Event.Created<T>(T object) -> reported.add(object);
                  case Event.Removed<T>(T object) -> reported.remove(object);
                  case Event.Updated<T>(T before, T after) -> {
                    reported.remove(before);
                    reported.add(after);
                  }
                  case Event.Gap<T> gap -> reported.clear();
                }
              });
      return new Mirror(objects, labels, watch, reported);
    }

    boolean equalsListing() {
      List<?> listing = objects.list(labels);
      return watch.isCurrent()
          && watch.list().equals(listing)
          && reported.equals(Set.copyOf(listing));
    }
  }

  @AutoClose private final EmbeddedNodes nodes;
  private final List<Mirror> mirrors = new ArrayList<>();
  private final Random random = new Random(1);
  private byte version;

  WatchConsistencyTest(@TempDir Path directory) {
    nodes = new EmbeddedNodes(directory);
  }

  @AfterEach
  void closeWatches() {
    mirrors.forEach(mirror -> mirror.watch.close());
  }

  private List<SwarmNode> threeManagers() throws IOException {
    List<SwarmNode> all = List.of(nodes.initialized("m0"), nodes.start("m1"), nodes.start("m2"));
    all.subList(1, 3).forEach(node -> join(node, all.getFirst(), "m0"));
    return all;
  }

  private void join(SwarmNode node, SwarmNode manager, String name) {
    String token = manager.client().joinTokens().manager();
    EmbeddedNodes.join(() -> node.join(token, nodes.address(name)), node::status);
    node.awaitManager(EmbeddedNodes.TIMEOUT);
  }

  private static void populate(SwarmClient swarm) {
    swarm.secrets().create("key", new byte[1]);
    swarm.configs().create("settings", new byte[1]);
    swarm.services().create(container("web", "web").secret("key"));
  }

  private void changeAndCompare(SwarmNode node) {
    SwarmClient swarm = node.client();
    for (String tier : List.of("a", "b", "a")) {
      byte[] data = {++version};
      List<Runnable> changes = new ArrayList<>();
      Collections.addAll(
          changes,
          () -> swarm.secrets().rotate("key", data, false),
          () -> swarm.configs().rotate("settings", data, false),
          () ->
              swarm
                  .secrets()
                  .setLabels(swarm.secrets().list().getFirst().getId(), Map.of("tier", tier)),
          () -> swarm.configs().remove(swarm.configs().create("brief", data).getId()),
          () -> swarm.networks().create(overlay("net" + version)),
          () -> swarm.nodes().setLabel(node.id(), "tier", tier),
          () -> swarm.services().scale("web", 1 + random.nextInt(3)),
          () -> swarm.services().update("web", web -> web.label("tier", tier)));
      Collections.shuffle(changes, random);
      changes.forEach(Runnable::run);
      mirrors.forEach(mirror -> await(mirror + " equals its listing", mirror::equalsListing));
    }
  }

  @Test
  void cachesEqualListingsThroughAnElectionALostQuorumAndAnotherSwarm() throws IOException {
    SwarmNode other = nodes.initialized("other"); // older and idle, so its indexes are lower
    List<SwarmNode> managers = new ArrayList<>(threeManagers());
    AtomicLong token = new AtomicLong();
    for (SwarmNode node : managers) {
      node.reconcile(
          node.client().services(),
          Map.of(),
          (key, cache, given) -> {
            token.accumulateAndGet(given, Math::max);
            return Requeue.NEVER;
          });
    }
    await("a leader", () -> managers.stream().anyMatch(node -> node.role() == LocalRole.LEADER));
    managers.sort(Comparator.comparing(node -> node.role() != LocalRole.LEADER));
    SwarmNode observer = managers.getLast();
    SwarmClient swarm = observer.client();
    for (SwarmObjects<?> kind :
        List.of(
            swarm.services(),
            swarm.tasks(),
            swarm.nodes(),
            swarm.networks(),
            swarm.secrets(),
            swarm.configs())) {
      mirrors.add(Mirror.of(kind, Map.of()));
      mirrors.add(Mirror.of(kind, Map.of("tier", "a")));
    }
    populate(swarm);
    await("the first token", () -> token.get() > 0);
    long first = token.get();
    changeAndCompare(observer);

    managers.get(0).close();
    changeAndCompare(observer);
    await("a higher token", () -> token.get() > first);

    managers.get(1).close();
    await("no cache is current", () -> mirrors.stream().noneMatch(one -> one.watch.isCurrent()));

    observer.leave(true);
    join(observer, other, "other");
    populate(swarm);
    changeAndCompare(observer);
  }

  @Test
  void everyManagerReportsAFailingReconcilerUntilItSucceeds() throws IOException {
    assumeTrue(TestSuite.FULL, "a node reports its problems every 20 s");
    List<SwarmNode> managers = threeManagers();
    AtomicBoolean broken = new AtomicBoolean(true);
    for (SwarmNode node : managers) {
      node.reconcile(
          node.client().nodes(),
          Map.of(),
          (key, cache) -> {
            assertFalse(broken.get());
            return Requeue.NEVER;
          });
    }
    await("the problem", () -> managers.stream().allMatch(WatchConsistencyTest::reportsFailure));
    broken.set(false);
    await("its end", () -> managers.stream().noneMatch(WatchConsistencyTest::reportsFailure));
  }

  private static boolean reportsFailure(SwarmNode node) {
    return node.health().problems().stream()
        .anyMatch(problem -> problem.contains("the reconciler for nodes keeps failing"));
  }
}
