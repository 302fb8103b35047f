package dev.swarm.core.report.health;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.volumes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.stage.ClusterFixture;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class NextStartHealthRulesTest {
  private static final ServiceSpec BACKUP =
      volumes(label(job("backup", 1, 1), Schedule.LABEL, "@daily"), "data");

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId a = cluster.node("a");

  private void write(String volume, String node) {
    cluster.running(constraint(volume(replicated(volume, 1), volume), "node.hostname==" + node));
  }

  private List<String> problems() {
    return Diagnoses.of(cluster).problems().stream().map(ProblemKind::key).toList();
  }

  @Test
  void jobBetweenRunsIsReportedIfItsVolumesAreOnDifferentNodes() {
    cluster.node("b");
    write("data", "a");
    write("backups", "b");
    cluster.submit(volumes(BACKUP, "backups"));
    cluster.run();
    assertEquals(List.of("VolumesUnusable service/backup"), problems());
    String summary = Diagnoses.of(cluster).problems().getFirst().getSummary();
    assertTrue(summary.endsWith("data is on node a and volume backups is on node b"), summary);
  }

  @Test
  void nodeWithTheDataMustTakeNewTasks() {
    write("data", "a");
    cluster.submit(BACKUP);
    cluster.run();
    assertEquals(List.of(), problems());
    cluster.availability(a, Availability.PAUSE);
    assertEquals(
        List.of("VolumesUnusable service/backup", "VolumesUnusable service/data"), problems());
  }

  @Test
  void outageOfTheNodeIsNotReportedTwice() {
    write("data", "a");
    cluster.submit(BACKUP);
    cluster.state(a, Node.State.DOWN);
    cluster.settle();
    assertEquals(List.of("NodeDown node/a", "TasksWaiting service/data"), problems());
  }
}
