package dev.swarm.worker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.UnreachableNodes.Target;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.core.store.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class DeadPeerMonitorTest {
  private static final Duration SEVERAL_ROUNDS = Duration.ofSeconds(5);
  private static final NetworkEndpoint LOCAL = task("web.1.local", "a", 5);
  private static final NetworkEndpoint REMOTE = task("web.2.remote", "b", 6);

  private final VirtualTime time = new VirtualTime();
  private final Plane plane = new Plane();
  private final Set<String> dead = new HashSet<>();
  private final List<Target> probed = new ArrayList<>();
  private final Set<String> removed = new HashSet<>();
  private boolean gossiped;
  private NetworkFollower follower = start();

  private final class Plane implements DataPlane {
    private NetworkView wanted = NetworkView.EMPTY;

    @Override
    public NetworkView wanted() {
      return wanted;
    }

    @Override
    public CompletionStage<Void> want(NetworkView view) {
      wanted = view;
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public Optional<PathProbe> probe() {
      return Optional.of(targets -> {
        probed.addAll(targets);
        Set<NodeId> unanswered =
            targets.stream()
                .map(Target::node)
                .filter(node -> dead.contains(node.value()))
                .collect(Collectors.toSet());
        CompletableFuture<Set<NodeId>> result = new CompletableFuture<>();
        time.after(Duration.ofSeconds(1), () -> result.complete(unanswered));
        return result;
      });
    }
  }

  private NetworkFollower start() {
    NetworkFollower started =
        new NetworkFollower(plane, Optional.empty(), () -> "a", time, (_, _) -> {});
    started.begin(_ -> {});
    return started;
  }

  private static NetworkEndpoint task(String name, String node, int host) {
    return task(name, node, host, false);
  }

  private static NetworkEndpoint task(String name, String node, int host, boolean draining) {
    return new NetworkEndpoint(
        new TaskId(name.substring(name.lastIndexOf('.') + 1)),
        Ipv4.of("10.0.1." + host),
        new NodeId(node),
        new ServiceId(name.substring(0, name.indexOf('.'))),
        List.of(name),
        List.of(),
        draining,
        true);
  }

  /** Node c runs Docker Engine. */
  private void managersReport(NetworkEndpoint... tasks) {
    Table.Builder<NodeId, NetworkNode> nodes = Table.<NodeId, NetworkNode>empty().edit();
    for (int i = 0; i < 3; i++) {
      NodeId id = new NodeId("abc".substring(i, i + 1));
      if (removed.contains(id.value())) {
        continue;
      }
      nodes.put(
          id,
          new NetworkNode(
              id,
              Ipv4.of("192.168.0." + (i + 1)),
              Optional.of(Ipv4.of("10.0.1." + (200 + i))).filter(_ -> !gossiped),
              i == 2));
    }
    Table.Builder<TaskId, NetworkEndpoint> endpoints =
        Table.<TaskId, NetworkEndpoint>empty().edit();
    List.of(tasks).forEach(task -> endpoints.put(task.task(), task));
    NetworkShape shape =
        new NetworkShape(
            "back",
            "back",
            List.of(Ipv4Prefix.of("10.0.1.0/24")),
            4097,
            OptionalInt.empty(),
            false,
            false);
    NetworkState state = new NetworkState(shape, endpoints.build(), Table.empty(), nodes.build());
    follower.accept(new NetworkView(1, new TreeMap<>(Map.of("back", state))));
  }

  private Set<String> tasks(Predicate<NetworkEndpoint> filter) {
    return plane.wanted.networks().values().stream()
        .flatMap(state -> state.endpoints().stream())
        .filter(filter)
        .map(endpoint -> endpoint.task().value())
        .collect(Collectors.toSet());
  }

  private Set<String> serving() {
    return tasks(NetworkEndpoint::serves);
  }

  private Set<String> tombstones() {
    return tasks(NetworkEndpoint::isTombstone);
  }

  @Test
  void otherNodesAreNotProbedWhileAManagerIsConnected() {
    managersReport(LOCAL, REMOTE);
    dead.add("b");
    time.pass(SEVERAL_ROUNDS);

    assertEquals(List.of(), probed);
    assertEquals(Set.of("local", "remote"), serving());
  }

  @Test
  void withoutAManagerUnreachableBackendsAreExcludedUntilTheyAnswer() {
    managersReport(LOCAL, REMOTE, task("web.3.stock", "c", 7));
    dead.add("b");
    follower.disconnected();

    time.pass(Duration.ofMillis(2500));
    assertEquals(Set.of("local", "remote", "stock"), serving(), "two lost probes prove nothing");
    time.pass(SEVERAL_ROUNDS);
    assertEquals(Set.of("local", "stock"), serving());
    assertEquals(Set.of(), tombstones());
    assertTrue(
        probed.contains(
            new Target(
                new NodeId("c"), "back", List.of(Ipv4.of("10.0.1.202"), Ipv4.of("10.0.1.7")))));

    dead.clear();
    time.pass(SEVERAL_ROUNDS);
    assertEquals(Set.of("local", "remote", "stock"), serving());
  }

  @Test
  void theLastBackendsOfAServiceAreNeverExcluded() {
    managersReport(LOCAL, REMOTE, task("db.1.only", "b", 7));
    dead.add("b");
    follower.disconnected();
    time.pass(SEVERAL_ROUNDS);
    assertEquals(Set.of("local", "only"), serving());

    follower.ended("local");
    assertEquals(Set.of("remote", "only"), serving());
  }

  @Test
  void unreachableNodeStaysExcludedUntilManagersRemoveItsTasks() {
    managersReport(LOCAL, REMOTE);
    dead.add("b");
    follower.disconnected();
    time.pass(SEVERAL_ROUNDS);

    follower.begin(_ -> {});
    time.pass(SEVERAL_ROUNDS);
    assertEquals(Set.of("local"), serving());

    managersReport(LOCAL);
    time.pass(SEVERAL_ROUNDS);
    probed.clear();
    managersReport(LOCAL, REMOTE);
    time.pass(SEVERAL_ROUNDS);
    assertEquals(List.of(), probed);
    assertEquals(Set.of("local", "remote"), serving());
  }

  @Test
  void taskThatReturnsAfterAPartitionIsNotRecordedAsEnded() {
    managersReport(LOCAL, REMOTE);
    managersReport(LOCAL);
    time.pass(DeadPeerMonitor.MISSING_PERIOD);
    managersReport(LOCAL, task("web.3.scaled", "a", 7));
    assertEquals(Set.of(), tombstones());

    managersReport(LOCAL, REMOTE);
    time.pass(DeadPeerMonitor.MISSING_PERIOD.multipliedBy(3));
    assertEquals(Set.of("scaled"), tombstones(), "a task that stays missing ends after a while");
  }

  @Test
  void addressOfAReplacedTaskIsMarkedForTcpResetsUntilItIsReused() {
    NetworkEndpoint replacement = task("web.2.new", "a", 7);
    managersReport(LOCAL, REMOTE);
    managersReport(LOCAL);
    managersReport(LOCAL, replacement);
    assertEquals(Set.of("remote"), tombstones());

    managersReport(LOCAL, replacement, task("db.1.reuses", "b", 6));
    assertEquals(Set.of(), tombstones());
  }

  @Test
  void stoppedTaskStaysRecordedAsEndedAfterTheMonitorRestarts() {
    managersReport(LOCAL, task("web.2.remote", "b", 6, true));
    managersReport(LOCAL);
    assertEquals(Set.of("remote"), tombstones());

    follower.close();
    follower = start();
    managersReport(LOCAL, task("web.3.other", "b", 8));
    assertEquals(Set.of("remote"), tombstones());
  }

  @Test
  void tasksOfARemovedNodeEndImmediatelyWithoutAReplacement() {
    NetworkEndpoint dockerEngine = task("web.3.stock", "c", 7);
    managersReport(LOCAL, REMOTE, dockerEngine);
    managersReport(LOCAL, dockerEngine);
    assertEquals(Set.of(), tombstones(), "a Down node may return");

    removed.addAll(List.of("b", "c"));
    managersReport(LOCAL);
    assertEquals(Set.of("remote", "stock"), tombstones());
  }

  @Test
  void tasksOfAPeerThatDisappearsFromGossipMayReturn() {
    gossiped = true;
    managersReport(LOCAL, REMOTE);
    removed.add("b");
    managersReport(LOCAL);
    assertEquals(Set.of(), tombstones());
  }

  private static NetworkEndpoint unhealthy(NetworkEndpoint task) {
    return new NetworkEndpoint(
        task.task(),
        task.address(),
        task.node(),
        task.service(),
        task.names(),
        List.of(),
        false,
        false);
  }

  private NetworkEndpoint appliedRemote() {
    return plane
        .wanted
        .networks()
        .values()
        .iterator()
        .next()
        .endpoints()
        .find(REMOTE.task())
        .orElseThrow();
  }

  @Test
  void taskOnDownNodeKeepsItsConnectionsWhileAStandInStarts() {
    managersReport(LOCAL, REMOTE);
    managersReport(LOCAL, unhealthy(REMOTE), unhealthy(task("web.2.next", "a", 7)));
    time.pass(Duration.ofSeconds(25));
    assertEquals(unhealthy(REMOTE), appliedRemote());
    managersReport(LOCAL, REMOTE);
    time.pass(Duration.ofMinutes(5));
    assertEquals(REMOTE, appliedRemote());
  }

  @Test
  void lastTaskOfAServiceGetsTrafficUntilItsNodeStaysDown() {
    managersReport(unhealthy(REMOTE));
    assertFalse(appliedRemote().serves(), "a starting task gets no traffic");
    managersReport(REMOTE);
    managersReport(unhealthy(REMOTE));
    assertTrue(appliedRemote().serves());
    time.pass(Duration.ofMinutes(5));
    assertTrue(appliedRemote().isTombstone());
  }
}
