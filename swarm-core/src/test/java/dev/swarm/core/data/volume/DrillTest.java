package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.control.service.JobControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.core.operation.backup.DrillRestore;
import dev.swarm.core.operation.backup.SwarmRecovery;
import dev.swarm.core.report.alert.AlertControl;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Drill;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.ReceiverSpec;
import dev.swarm.v1.RunJobRequest;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares a drill with a real restore. */
class DrillTest extends BackupScenario {
  private final ContinueRestoreRequest.Builder restore =
      ContinueRestoreRequest.newBuilder().setNodes(1);

  private NodeId backUpAndRestore(boolean drill) throws RejectedException {
    enable();
    Snapshot saved =
        SwarmRecovery.opened(savedState, stateSnapshot, BackupTargets.parse(recoveryFile));
    cluster.restore(drill ? DrillRestore.prepare(saved) : saved, new NodeId("manager"));
    accept(CONTROL.continueRestore(restore.build()));
    accept(steps().advance(Phase.AWAITING_NODES));
    NodeId x = cluster.withNetworkPlugin(node("x"), Node.OVERLAY_AS_TOLD);
    accept(SwarmRecovery.mapNodes(steps()));
    while (operation().getPhase() == Phase.REPLACING_NODES) {
      accept(SwarmRecovery.replaceNode(steps()));
    }
    install();
    accept(steps().advance(Phase.RESUMING));
    accept(SwarmRecovery.finishing(Restoration.finish(List.of())));
    assertRunOn(x, "db");
    return x;
  }

  private boolean says(String text) {
    return operation().getNotesList().stream().anyMatch(note -> note.contains(text));
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "true, 1", "false, 0", "false, 1"})
  void drillRunsAScheduledJobOnlyOnRequest(boolean drill, int hoursBeforeBackup)
      throws RejectedException {
    ServiceSpec.Builder job = ServiceSpecFixtures.replicated("invoices", 1).toBuilder();
    job.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);
    job.getAnnotationsBuilder().putLabels(Schedule.LABEL, "* * * * *");
    cluster.submit(job.build());
    ServiceId id = service("invoices").id();
    pass(Duration.ofHours(hoursBeforeBackup));
    assertEquals(hoursBeforeBackup, cluster.liveTasks(id).size());
    backUpAndRestore(drill);
    pass(Duration.ofMinutes(1));
    pass(Duration.ofMinutes(1));
    assertEquals(drill, cluster.tasks(id).isEmpty());
    if (drill) {
      accept(JobControl.run(RunJobRequest.newBuilder().setServiceId(id.value()).build()));
      assertEquals(1, cluster.liveTasks(id).size());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void drillHasNoReceiversAndSaysWhatItIs(boolean drill) throws RejectedException {
    accept(
        AlertControl.add(
            ReceiverSpec.newBuilder().setName("ops").setUrl("http://127.0.0.1/hook").build()));
    backUpAndRestore(drill);
    assertEquals(drill, AlertControl.receivers(cluster.snapshot()).isEmpty());
    assertEquals(drill, says("real secrets"));
    assertEquals(drill, problems().contains("--drill"), problems());
    assertTrue(DrillRestore.mismatch(cluster.snapshot(), drill).isEmpty());
    assertTrue(DrillRestore.mismatch(cluster.snapshot(), !drill).isPresent());
  }

  @ParameterizedTest
  @CsvSource({"true, false, true", "true, true, false", "false, false, false"})
  void drillRunsOnlyTasksWhoseOutboundTrafficItCanBlock(
      boolean drill, boolean allowed, boolean blocks) throws RejectedException {
    restore.setAllowOutbound(allowed);
    NodeId x = cluster.withNetworkPlugin(backUpAndRestore(drill), "macvlan");
    assertEquals(blocks, Drill.blocksOutbound(cluster.snapshot()));
    assertEquals(blocks, says("cannot connect to other machines"));

    NetworkSpec.Builder lan = NetworkSpec.newBuilder();
    lan.getAnnotationsBuilder().setName("lan");
    lan.getDriverConfigBuilder().setName("macvlan");
    String network = cluster.network(lan.build()).orElseThrow().id();
    cluster.submit(ServiceSpecFixtures.network(ServiceSpecFixtures.replicated("mail", 1), network));
    cluster.submit(
        lastMount(
            ServiceSpecFixtures.volume(ServiceSpecFixtures.replicated("files", 1), "uploads"),
            mount ->
                mount
                    .getVolumeOptionsBuilder()
                    .getDriverConfigBuilder()
                    .putOptions("type", "nfs")));
    if (blocks) {
      assertWaits("mail", "cannot block outbound traffic on 1 node: the task uses network lan");
      assertWaits("files", "the task writes the shared volume uploads");
    } else {
      assertRunOn(x, "mail", "files");
    }
  }

  @Test
  void drillRunsNoTaskOnANodeThatWouldIgnoreTheBlock() throws RejectedException {
    featureLevel(backUpAndRestore(true), ClusterFeature.DATA_SAFETY.level() - 1);
    cluster.submit(ServiceSpecFixtures.replicated("mail", 1));
    cluster.submit(ServiceSpecFixtures.global("agent"));
    assertWaits("mail", "version 0.5 or later");
    assertContains("version 0.5 or later", task("agent").status().err());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void finishedDrillKeepsItsChoiceAboutOutboundTraffic(boolean allowed) throws RejectedException {
    restore.setAllowOutbound(allowed);
    backUpAndRestore(true);
    accept(CONTROL.continueRestore(restore.build()));
    assertContains(
        "--allow-outbound",
        refusal(CONTROL.continueRestore(restore.setAllowOutbound(!allowed).build())));
  }

  @Test
  void drillAdmitsNoOlderManagerAndTakesNoBackups() throws RejectedException {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
    backUpAndRestore(true);
    assertEquals(ClusterFeature.DATA_SAFETY.level(), cluster.snapshot().featureLevel());
    assertContains("drill", operation().getMessage());
    accept(BackupControl.disable());
    assertContains(
        "drill", refusal(CONTROL.enable(request("s3:https://store/new").build(), FRESH)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void restoreMentionsTheUnlockKeyOnlyWithAutolock(boolean autolock) throws RejectedException {
    var swarm = cluster.snapshot().cluster().orElseThrow();
    var object = swarm.object().toBuilder();
    object.getSpecBuilder().getEncryptionConfigBuilder().setAutoLockManagers(autolock);
    cluster.apply(new Change.PutCluster(swarm.withObject(object.build())));
    backUpAndRestore(false);
    assertEquals(autolock, says("swarm unlock-key"));
  }
}
