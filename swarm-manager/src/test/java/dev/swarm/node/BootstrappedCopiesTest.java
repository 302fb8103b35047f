package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.await;
import static dev.swarm.node.client.Specs.generic;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.net.HostPort;
import dev.swarm.host.FileTrees;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.node.client.ObjectWatch;
import dev.swarm.node.client.Requeue;
import dev.swarm.node.client.Services;
import dev.swarm.testing.FreePorts;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.Service;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BootstrappedCopiesTest {
  private final List<String> peers = Stream.generate(FreePorts::address).limit(3).toList();

  private SwarmNode start(EmbeddedNodes nodes, String name, String bootstrapAddress)
      throws IOException {
    var listen =
        new InetSocketAddress(
            InetAddress.getLoopbackAddress(), HostPort.exact(bootstrapAddress).port());
    return nodes.start(
        nodes
            .builder(name)
            .advertise(nodes.address(name))
            .bootstrap(Bootstrap.of(peers, "s".repeat(32)).withListen(listen)));
  }

  @Test
  void peerThatLostItsDiskManagesAgainAndReconcilersAndWatchesFollowTheLeader(
      @TempDir Path directory) throws IOException {
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      List<SwarmNode> copies = new ArrayList<>();
      Set<String> reconciled = ConcurrentHashMap.newKeySet();
      List<LocalRole> roles = new CopyOnWriteArrayList<>();
      for (int i = 0; i < 3; i++) {
        String name = "copy" + i;
        SwarmNode node = start(nodes, name, peers.get(i));
        node.reconcile(
            node.client().services(),
            Map.of(),
            (key, cache) -> {
              reconciled.add(name + " " + key + " " + cache.find(key).isPresent());
              return Requeue.NEVER;
            });
        copies.add(node);
      }
      await(
          "three managers",
          () -> copies.stream().allMatch(SwarmNode::isManager) && leader(copies) >= 0);
      int lost = leader(copies);
      SwarmNode survivor = copies.get((lost + 1) % 3);
      Services services = survivor.client().services();
      try (ObjectWatch<Service> watch = services.watch(Map.of())) {
        String kept = services.create(generic("kept", "work", "").replicas(0)).service().getId();
        await(
            "the first reconciliation",
            () -> reconciled.stream().anyMatch(call -> call.endsWith(kept + " true")));

        var unused = copies.get(lost).onRoleChange(roles::add);
        await("the present role", () -> !roles.isEmpty());
        String former = copies.get(lost).id();
        copies.get(lost).close();
        services.remove("kept");
        String added = services.create(generic("added", "work", "").replicas(0)).service().getId();
        await(
            "the new leader has missed nothing",
            () ->
                reconciled.containsAll(
                    Stream.of(kept + " false", added + " true")
                        .map(call -> "copy" + leader(copies) + " " + call)
                        .toList()));
        await(
            "the watch has caught up",
            () -> watch.list().stream().map(Service::getId).toList().equals(List.of(added)));
        await("the last role", () -> roles.getLast() == LocalRole.NONE);

        FileTrees.delete(nodes.dataDir("copy" + lost));
        start(nodes, "copy" + lost, peers.get(lost)).awaitManager(EmbeddedNodes.TIMEOUT);
        assertFalse(
            survivor.client().nodes().find(former).filter(Node::hasManagerStatus).isPresent());
      }

      SwarmNode extra = start(nodes, "extra", FreePorts.address());
      await("a worker", () -> extra.role() == LocalRole.WORKER);
      String removed = extra.id();
      survivor.client().nodes().forceRemove(removed);
      await(
          "it has joined again",
          () -> extra.role() == LocalRole.WORKER && !extra.id().equals(removed));
    }
  }

  private static int leader(List<SwarmNode> copies) {
    return copies.stream().map(SwarmNode::role).toList().indexOf(LocalRole.LEADER);
  }
}
