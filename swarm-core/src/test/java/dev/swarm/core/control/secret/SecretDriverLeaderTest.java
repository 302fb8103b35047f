package dev.swarm.core.control.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.PluginName;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.NodeRole;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SecretDriverLeaderTest {
  private final ClusterFixture cluster = new ClusterFixture();

  private NodeId manager(String name, boolean hasEngine, String plugin) {
    Node node = cluster.node(cluster.node(name));
    var description = node.description().toBuilder();
    description
        .getEngineBuilder()
        .addPluginsBuilder()
        .setType(PluginName.SECRET_DRIVER_TYPE)
        .setName(plugin);
    if (!hasEngine) {
      description
          .getEngineBuilder()
          .addPluginsBuilder()
          .setType(Node.RUNTIME_PLUGIN)
          .setName(Node.ENGINE_AWAY);
    }
    cluster.apply(
        new Change.PutNode(node.withRole(NodeRole.MANAGER).withDescription(description.build())));
    return node.id();
  }

  private void createSecretWithDriver() {
    CreateSecretRequest.Builder request = CreateSecretRequest.newBuilder();
    request.getSpecBuilder().getAnnotationsBuilder().setName("password");
    request.getSpecBuilder().getDriverBuilder().setName("vault");
    cluster.accept(SecretControl.create(request.build()));
  }

  @Test
  void leaderWithoutItsEngineYieldsOnlyIfThatHelps() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
    NodeId leader = manager("a", false, "vault:latest");
    manager("b", false, "vault:latest");
    NodeId healthy = manager("c", true, "vault:latest");
    NodeId withoutPlugin = manager("d", true, "other:latest");
    assertEquals(Optional.empty(), SecretDriverLeader.successor(cluster.snapshot(), leader));

    createSecretWithDriver();

    assertEquals(Optional.of(healthy), SecretDriverLeader.successor(cluster.snapshot(), leader));
    assertEquals(
        Optional.of(healthy), SecretDriverLeader.successor(cluster.snapshot(), withoutPlugin));
    assertEquals(Optional.empty(), SecretDriverLeader.successor(cluster.snapshot(), healthy));
  }
}
