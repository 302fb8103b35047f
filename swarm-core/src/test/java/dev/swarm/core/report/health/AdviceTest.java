package dev.swarm.core.report.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.health.HealthReport;
import dev.swarm.core.model.AlertReceiver;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Invitation;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.AdviceLabels;
import dev.swarm.core.model.spec.ImagePrunePolicy.Setting;
import dev.swarm.core.model.spec.UpgradePin;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.Problem;
import dev.swarm.v1.ReceiverInfo;
import dev.swarm.v1.ReceiverSpec;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdviceTest {
  private final ClusterFixture cluster = new ClusterFixture();

  AdviceTest() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
  }

  private void dismiss(String... kinds) {
    List.of(kinds).forEach(kind -> label(swarm -> AdviceLabels.dismiss(kind, true, swarm)));
  }

  private void edit(Consumer<docker.swarmkit.v1.Cluster.Builder> edit) {
    Cluster swarm = cluster.snapshot().cluster().orElseThrow();
    var object = swarm.object().toBuilder();
    edit.accept(object);
    cluster.apply(new Change.PutCluster(swarm.withObject(object.build())));
  }

  private void label(Consumer<Annotations.Builder> edit) {
    edit(swarm -> edit.accept(swarm.getSpecBuilder().getAnnotationsBuilder()));
  }

  private String kinds() {
    return Advice.of(cluster.snapshot()).stream()
        .map(Problem::getKind)
        .collect(Collectors.joining(" "));
  }

  @Test
  void newSwarmGetsAdviceAndStaysHealthy() {
    assertEquals("NoBackup NoAlertReceiver LogsUnlimited ImagePruningOff", kinds());
    assertEquals(HealthReport.Status.HEALTHY, Diagnoses.of(cluster).report().status());
  }

  @Test
  void unfinishedUpgradeIsAdvisedWhileItsPinHolds() {
    dismiss("NoBackup", "NoAlertReceiver", "LogsUnlimited", "ImagePruningOff");
    edit(swarm -> swarm.setFeatureLevelMax(11));
    assertEquals("", kinds());
    label(swarm -> swarm.putLabels(UpgradePin.LABEL, new UpgradePin("0.4.0", 11, 0).labelValue()));
    assertEquals("UpgradeUnfinished", kinds());
    edit(swarm -> swarm.setFeatureLevelMax(0));
    assertEquals("", kinds());
  }

  @Test
  void eachRemedyEndsItsAdvice() {
    edit(swarm -> swarm.getLastBackupAtBuilder().setSeconds(1));
    assertEquals("NoAlertReceiver LogsUnlimited ImagePruningOff", kinds());
    label(swarm -> Setting.THRESHOLD.apply("85", swarm));
    assertEquals("NoAlertReceiver LogsUnlimited", kinds());
    label(swarm -> Setting.LOG_LIMIT.apply("100m", swarm));
    assertEquals("NoAlertReceiver", kinds());
    cluster.apply(
        new Change.Put<>(
            StoredKinds.ALERT_RECEIVERS,
            new AlertReceiver(
                Meta.NONE,
                ReceiverInfo.newBuilder()
                    .setSpec(ReceiverSpec.newBuilder().setName("ops"))
                    .build())));
    assertEquals("", kinds());
  }

  @Test
  void dismissedAdviceIsHiddenUntilItIsRestored() {
    dismiss("NoBackup", "NoAlertReceiver");
    label(swarm -> AdviceLabels.dismiss("LogsUnlimited", true, swarm));
    assertEquals("ImagePruningOff", kinds());
    label(swarm -> AdviceLabels.dismiss("LogsUnlimited", false, swarm));
    assertEquals("LogsUnlimited ImagePruningOff", kinds());
    AdviceLabels.KINDS.forEach(kind -> label(swarm -> AdviceLabels.dismiss(kind, true, swarm)));
    assertEquals("", kinds());
  }

  @ParameterizedTest
  @CsvSource({
    "0, 90, ''",
    "0, 20, ''",
    "75, 90, ''",
    "77, 90, JoinTokenExpiring",
    "10, 20, ''",
    "21, 20, ''",
    "91, 90, JoinTokenExpiring"
  })
  void longLivedJoinTokenIsAProblemFromItsLastTwoWeeks(int age, int lifetime, String problems) {
    cluster.apply(
        new Change.Put<>(
            StoredKinds.INVITATIONS,
            new Invitation(
                "t",
                Meta.NONE,
                "",
                Optional.of(cluster.now().plus(Duration.ofDays(lifetime))),
                0,
                0,
                NodeSpec.getDefaultInstance())));
    cluster.advanceTime(Duration.ofDays(age));
    assertEquals(
        problems,
        Diagnoses.of(cluster).problems().stream()
            .map(Problem::getKind)
            .collect(Collectors.joining()));
  }

  @Test
  void exactlyTwoManagersAreAdvisedAgainst() {
    dismiss("NoBackup", "NoAlertReceiver", "LogsUnlimited", "ImagePruningOff");
    for (String expected : List.of("", "TwoManagers", "")) {
      Node node = cluster.node(cluster.node("m" + cluster.snapshot().nodes().size()));
      cluster.apply(new Change.PutNode(node.withRole(NodeRole.MANAGER)));
      assertEquals(expected, kinds());
    }
  }

  @Test
  void logOptionsOfTheSwarmCountWithoutADriver() {
    dismiss("NoBackup", "NoAlertReceiver");
    edit(swarm ->
        swarm
            .getSpecBuilder()
            .getTaskDefaultsBuilder()
            .getLogDriverBuilder()
            .putOptions("max-size", "1m"));
    assertEquals("ImagePruningOff", kinds());
  }
}
