package dev.swarm.core.loop.whatif;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.cpus;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.volumes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.operation.deploy.DeployControl;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DeployRequest;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ImportPlacementTest {
  private static final ServiceSpec DB = volume(replicated("shop_db", 1), "data");
  private static final ServiceSpec BACKUP =
      volumes(label(job("shop_backup", 1, 1), Schedule.LABEL, "@daily"), "data", "backups");

  private final ClusterFixture cluster = new ClusterFixture();

  @BeforeEach
  void start() {
    cluster.historyLimit(5);
    List.of("a", "b", "c").forEach(cluster::node);
  }

  /** Returns each volume's node or obstacle. */
  private List<String> plan(ServiceSpec... services) throws RejectedException {
    DeployRequest.Builder request = DeployRequest.newBuilder().setStack("shop");
    for (ServiceSpec service : services) {
      request.getSpecBuilder().addServicesBuilder().setSpec(service);
    }
    var preview =
        DeployControl.preview(cluster.snapshot(), request.build(), cluster.now(), Permissions.ALL);
    return WhatIf.deploy(cluster.backlog(), preview, cluster.now(), () -> false)
        .getVolumesList()
        .stream()
        .map(one -> one.getName() + ":" + one.getImportNode() + one.getImportObstacle())
        .toList();
  }

  @Test
  void volumeOfAJobBetweenRunsJoinsTheJobsOtherVolume() throws RejectedException {
    assertEquals(List.of("backups:b", "data:b"), plan(constraint(DB, "node.hostname==b"), BACKUP));
    assertEquals(List.of("backups:c", "data:c"), plan(DB, constraint(BACKUP, "node.hostname==c")));
  }

  @Test
  void newVolumeJoinsExistingData() throws RejectedException {
    cluster.running(constraint(volume(replicated("db", 1), "data"), "node.hostname==c"));
    assertEquals(List.of("backups:c", "data:"), plan(BACKUP));

    cluster.availability(new NodeId("c"), Availability.PAUSE);
    String refused = plan(BACKUP).getFirst();
    assertTrue(refused.endsWith("has volume data, which is on node c"), refused);
  }

  @Test
  void serviceThatFitsNowhereGetsNoNode() throws RejectedException {
    String refused = plan(cpus(DB, 1000)).getFirst();
    assertTrue(refused.contains("insufficient resources"), refused);
  }
}
