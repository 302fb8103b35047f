package dev.swarm.core.report.preview;

import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.control.revision.StackRevisionControl;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.MultipleWriters;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.Preview;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.RestartServiceRequest;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RunBackupRequest;
import dev.swarm.v1.ServiceOutcome;
import dev.swarm.v1.StackRevision;
import dev.swarm.v1.UpdateActionRequest;
import dev.swarm.v1.VolumeReference;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RequestPreviewTest {
  private static final ServiceSpec DB =
      label(volume(replicated("shop_db", 1), "shop_data"), StackLabel.KEY, "shop");
  private static final ServiceSpec SCALED = label(replicas(DB, 2), MultipleWriters.LABEL, "true");

  private final ClusterFixture cluster = new ClusterFixture();
  private ServiceId db = ServiceId.NONE;

  @BeforeEach
  void runADatabase() {
    cluster.historyLimit(5);
    cluster.node("n1");
    db = cluster.running(DB);
    cluster.node("n2");
  }

  private Preview preview(Permissions caller, PreviewedOperation.Builder... operations)
      throws RejectedException {
    PreviewRequest.Builder request = PreviewRequest.newBuilder();
    List.of(operations).forEach(request::addOperations);
    return new RequestPreview(
            cluster.backlog(), caller, Voters.ALONE, Map.of(), cluster.now(), () -> false)
        .of(request.build());
  }

  private PreviewedOperation.Builder scale() {
    return PreviewedOperation.newBuilder()
        .setUpdateService(ClusterFixture.updateOf(cluster.service(db)).setSpec(SCALED));
  }

  private PreviewedOperation.Builder restart() {
    return PreviewedOperation.newBuilder()
        .setRestartService(RestartServiceRequest.newBuilder().setServiceId(db.value()));
  }

  private static Permissions deployerOf(String stack) {
    return Permissions.of(new Principal("ci", Role.DEPLOYER, List.of(stack), List.of()));
  }

  private Rejection.Kind rejection(Permissions caller, PreviewedOperation.Builder... operations) {
    return assertThrows(RejectedException.class, () -> preview(caller, operations))
        .rejection()
        .kind();
  }

  @Test
  void previewHasTheSpecsAndWarningsOfTheRealUpdate() throws RejectedException {
    Preview preview = preview(Permissions.ALL, scale());
    ServiceOutcome outcome = preview.getServices(0);
    assertEquals(cluster.service(db).spec(), outcome.getBefore().getSpec());

    String warnings = cluster.submit(SCALED);
    assertTrue(warnings.contains("is split"), warnings);
    assertEquals(warnings, String.join("\n", preview.getWarningsList()));
    assertEquals(cluster.service(db).spec(), outcome.getService().getSpec());
  }

  @Test
  void rollbackOfAStoppedProjectSaysThatItStarts() throws RejectedException {
    RecordRevisionRequest.Builder baseline =
        RecordRevisionRequest.newBuilder().setStack("shop").setCause(StackRevision.Cause.BASELINE);
    long revision = cluster.accept(StackRevisionControl.record(baseline.build())).getNumber();
    ServiceSpec.Builder stopped = DB.toBuilder();
    StoppedServices.stop(stopped);
    cluster.update(db, stopped.build());
    cluster.run();

    Preview preview =
        preview(
            Permissions.ALL,
            PreviewedOperation.newBuilder()
                .setRollBackStack(
                    RollBackStackRequest.newBuilder().setStack("shop").setNumber(revision)));

    assertEquals("Starts the stopped services: shop_db.", preview.getNotesList().getLast());
    assertEquals("shop_db.1 starts on n1", preview.getEffects(0).getText());
  }

  @Test
  void laterOperationSeesTheEarlierOnes() throws RejectedException {
    PreviewedOperation.Builder remove =
        PreviewedOperation.newBuilder()
            .setRemoveService(RemoveServiceRequest.newBuilder().setServiceId(db.value()));
    Preview preview = preview(Permissions.ALL, restart(), remove);

    assertEquals(List.of("shop_db.1"), preview.getRestartsList());
    assertEquals(ServiceOutcome.Action.REMOVED, preview.getServices(0).getAction());
    assertEquals(Rejection.Kind.NOT_FOUND, rejection(Permissions.ALL, remove, restart()));
  }

  @Test
  void deployerPreviewsOnlyWhatItMayDo() throws RejectedException {
    assertEquals(1, preview(deployerOf("shop"), scale()).getServicesCount());

    assertEquals(Rejection.Kind.PERMISSION_DENIED, rejection(deployerOf("blog"), scale()));
    assertEquals(Rejection.Kind.PERMISSION_DENIED, rejection(deployerOf("blog"), restart()));
    for (PreviewedOperation.Builder forAdmins :
        List.of(
            PreviewedOperation.newBuilder().setRunBackup(RunBackupRequest.getDefaultInstance()),
            PreviewedOperation.newBuilder()
                .setDrainNode(DrainNodeRequest.newBuilder().setNodeId("n1")))) {
      assertEquals(Rejection.Kind.PERMISSION_DENIED, rejection(deployerOf("shop"), forAdmins));
    }
  }

  private static VolumeReference dataOn(String node) {
    return VolumeReference.newBuilder().setName("shop_data").setNode(node).build();
  }

  @Test
  void removalOfAVolumeInUseIsRejectedAndDeniedToDeployers() {
    PreviewedOperation.Builder removal =
        PreviewedOperation.newBuilder()
            .setRemoveVolume(RemoveVolumeRequest.newBuilder().setVolume(dataOn("n1")));

    String message =
        assertThrows(RejectedException.class, () -> preview(Permissions.ALL, removal)).toString();

    assertTrue(message.contains("task shop_db.1 uses it"), message);
    assertEquals(Rejection.Kind.PERMISSION_DENIED, rejection(deployerOf("shop"), removal));
    PreviewedOperation.Builder cancel =
        PreviewedOperation.newBuilder().setCancelVolumeMove(dataOn("n1"));
    assertEquals(Rejection.Kind.PERMISSION_DENIED, rejection(deployerOf("shop"), cancel));
  }

  @Test
  void eachUpdateActionGetsItsOwnRejection() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
    UpdateActionRequest request = UpdateActionRequest.newBuilder().setServiceId(db.value()).build();
    Map.of(
            "cannot promote", PreviewedOperation.newBuilder().setPromoteService(request),
            "cannot pause", PreviewedOperation.newBuilder().setPauseUpdate(request),
            "cannot resume", PreviewedOperation.newBuilder().setResumeUpdate(request))
        .forEach((text, operation) -> {
          var refusal =
              assertThrows(RejectedException.class, () -> preview(Permissions.ALL, operation));
          assertTrue(refusal.toString().contains(text), refusal::toString);
        });
  }

  @Test
  void operationOfANewerVersionIsRejected() {
    assertEquals(
        Rejection.Kind.INVALID, rejection(Permissions.ALL, PreviewedOperation.newBuilder()));
  }
}
