package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.await;
import static dev.swarm.node.client.Specs.generic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.orchestration.bootstrap.Copies;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.host.FileTrees;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.node.client.ObjectWatch;
import dev.swarm.node.client.Requeue;
import dev.swarm.node.client.Services;
import dev.swarm.testing.FreePorts;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.identity.NodeDirectory;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.Service;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BootstrappedCopiesTest {
  private List<String> peers = Stream.generate(FreePorts::address).limit(3).toList();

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

        var _ = copies.get(lost).onRoleChange(roles::add);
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

  @Test
  void labelledWorkerWhoseCertificateExpiredRejoinsWithItsId(@TempDir Path directory)
      throws Exception {
    peers = peers.subList(0, 1);
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      SwarmNode manager = start(nodes, "manager", peers.getFirst());
      SwarmNode worker = start(nodes, "worker", FreePorts.address());
      await(
          "the worker is Ready",
          () -> state(manager).nodes().find(new NodeId(worker.id())).orElseThrow().isReady());
      NodeId id = new NodeId(worker.id());
      worker.close();
      Instant now = Instant.now();
      assertEquals(Optional.empty(), Copies.readmissionToken(state(manager), id, now));
      assertEquals(
          Optional.empty(),
          Copies.readmissionToken(
              state(manager), new NodeId(manager.id()), now.plus(Duration.ofDays(365))));

      SecureRandom random = new SecureRandom();
      var files = new NodeDirectory(nodes.dataDir("worker"), random).identity();
      NodeIdentity identity = files.load().orElseThrow();
      var root = state(manager).cluster().orElseThrow().object().getRootCa();
      byte[] expired =
          CertificateAuthority.load(root.getCaCert().toByteArray(), root.getCaKey().toByteArray())
              .reissue(
                  identity,
                  now.minus(Duration.ofDays(100)),
                  now.minus(Duration.ofDays(10)),
                  random);
      files.store(NodeIdentity.of(identity.root(), expired, identity.key()));
      Decision<NodeId> expire =
          (draft, context) -> {
            var node = draft.nodes().find(id).orElseThrow();
            var spec = node.spec().toBuilder();
            spec.getAnnotationsBuilder().putLabels("zone", "a");
            var certificate =
                node.certificate().toBuilder().setCertificate(ByteString.copyFrom(expired));
            return Verdict.accept(
                List.of(
                    new Change.PutNode(
                        node.withSpec(spec.build()).withCertificate(certificate.build()))),
                _ -> id);
          };
      manager.manager().orElseThrow().requests().submit(expire).toCompletableFuture().get();

      SwarmNode returned = start(nodes, "worker", FreePorts.address());
      await(
          "the worker has rejoined",
          () ->
              returned.phase() == NodePhase.MEMBER
                  && state(manager).nodes().find(id).orElseThrow().isReady());
      assertEquals(id.value(), returned.id());
    }
  }

  private static Snapshot state(SwarmNode manager) {
    return manager.manager().orElseThrow().requests().snapshot();
  }

  private static int leader(List<SwarmNode> copies) {
    return copies.stream().map(SwarmNode::role).toList().indexOf(LocalRole.LEADER);
  }
}
