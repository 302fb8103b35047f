package dev.swarm.core.control.revision;

import static dev.swarm.core.control.revision.PayloadType.CONFIG;
import static dev.swarm.core.control.revision.PayloadType.SECRET;
import static docker.swarmkit.v1.UpdateStatus.UpdateState.COMPLETED;
import static docker.swarmkit.v1.UpdateStatus.UpdateState.PAUSED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.control.service.ServiceAdmission;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.ApplyDataResponse.Action;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.RotateDataRequest;
import dev.swarm.v1.RotateDataResponse;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.ListSecretsRequest;
import docker.swarmkit.v1.RemoveSecretRequest;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.UpdateServiceResponse;
import docker.swarmkit.v1.UpdateStatus;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DataVersionControlTest {
  private final StackFixture stack = new StackFixture();
  private final ControlApiFixture api = stack.api;

  private ApplyDataResponse dryRun(String data) {
    var request = StackFixture.applyRequest(SECRET, "db", data).setDryRun(true).build();
    return api.query(api.decide(DataVersionControl.apply(request)));
  }

  private void createByHand(String data) {
    var spec = StackFixture.applyRequest(SECRET, "db", data).getSecretBuilder();
    spec.getAnnotationsBuilder().clearLabels();
    api.accept(SecretControl.create(CreateSecretRequest.newBuilder().setSpec(spec).build()));
  }

  private List<String> listed(String... namePrefixes) {
    var request = ListSecretsRequest.newBuilder();
    request.getFiltersBuilder().addAllNamePrefixes(List.of(namePrefixes));
    return SecretControl.list(api.snapshot, request.build()).getSecretsList().stream()
        .map(secret -> secret.getSpec().getAnnotations().getName())
        .toList();
  }

  @Test
  void editedDataBecomesANewVersionWithTheOriginalName() {
    String first = stack.apply(SECRET, "db", "one").getId();
    stack.put("web", stack.mount(SECRET, "db"));

    ApplyDataResponse second = stack.apply(SECRET, "db", "two");

    assertEquals(Action.NEW_VERSION, second.getAction());
    assertEquals(2, second.getVersion());
    assertNotEquals(first, second.getId());
    assertEquals(List.of("db@1", "db"), stack.versions(SECRET, "db"));
    assertEquals(List.of("db"), listed("db"));
    assertEquals(List.of("db@1"), listed("db@"));
    // A service that still has the old version can be updated.
    stack.edit("web", StackFixture.image("nginx:2"));
    assertEquals("one", stack.mounted(SECRET, "web"));
  }

  @Test
  void dryRunReportsTheActionWithoutChanges() {
    assertEquals(Action.CREATED, dryRun("one").getAction());
    String id = stack.apply(SECRET, "db", "one").getId();

    assertEquals(Action.UNCHANGED, dryRun("one").getAction());
    assertEquals(id, dryRun("one").getId());
    assertEquals(Action.NEW_VERSION, dryRun("two").getAction());
    assertEquals("", dryRun("two").getId());
  }

  @Test
  void changedLabelsKeepTheVersionAndAChangedTemplateDriverDoesNot() {
    String id = stack.apply(CONFIG, "site", "one").getId();
    ApplyDataRequest.Builder request = StackFixture.applyRequest(CONFIG, "site", "one");
    request.getConfigBuilder().getAnnotationsBuilder().putLabels("team", "web");
    ApplyDataResponse relabeled = api.accept(DataVersionControl.apply(request.build()));
    assertEquals(Action.LABELS_UPDATED, relabeled.getAction());
    assertEquals(id, relabeled.getId());

    request.getConfigBuilder().getTemplatingBuilder().setName("golang");
    assertEquals(
        Action.NEW_VERSION, api.accept(DataVersionControl.apply(request.build())).getAction());
  }

  @Test
  void changedDriverBecomesANewVersionAndItsValueCannotBeRotated() {
    var _ = stack.apply(SECRET, "db", "one");
    ApplyDataRequest.Builder request = StackFixture.applyRequest(SECRET, "db", "");
    for (String driver : List.of("vault", "kms")) {
      request.getSecretBuilder().getDriverBuilder().setName(driver);
      assertEquals(
          Action.NEW_VERSION, api.accept(DataVersionControl.apply(request.build())).getAction());
      assertEquals(
          Action.UNCHANGED, api.accept(DataVersionControl.apply(request.build())).getAction());
    }

    var rotation =
        RotateDataRequest.newBuilder()
            .setKind(DataKind.DATA_KIND_SECRET)
            .setName("db")
            .setData(ByteString.copyFromUtf8("two"));
    assertTrue(
        api.reject(DataVersionControl.rotate(rotation.build())).message().contains("driver"));
  }

  @Test
  void deployDoesNotReplaceAnObjectOutsideItsStack() {
    createByHand("one");
    var request = StackFixture.applyRequest(SECRET, "db", "two").build();
    assertTrue(api.reject(DataVersionControl.apply(request)).message().contains("does not belong"));
  }

  @Test
  void deployWarnsAboutUsersOutsideTheStack() {
    stack.apply(CONFIG, "site", "one");
    api.create(ControlApiFixture.spec("other", stack.mount(CONFIG, "site")));

    assertTrue(stack.apply(CONFIG, "site", "two").getWarnings(0).contains("service: other"));
    assertEquals("one", stack.mounted(CONFIG, "other"));
  }

  @Test
  void rotationUpdatesOnlyUsersAndKeepsTheirNameAndTarget() {
    createByHand("one");
    stack.put("web", stack.mount(SECRET, "db"));
    stack.put("cache", builder -> {});
    Service cache = api.service("cache");
    SecretReference before = api.service("web").spec().getTask().getContainer().getSecrets(0);

    RotateDataResponse rotated = stack.rotate(SECRET, "db", "two");

    assertEquals(
        before.toBuilder().setSecretId(rotated.getId()).build(),
        api.service("web").spec().getTask().getContainer().getSecrets(0));
    assertEquals(cache, api.service("cache"));
    assertEquals(1, rotated.getServicesCount());
  }

  @Test
  void rotationSkipsJobsUntilAsked() {
    createByHand("one");
    stack.put("job", stack.mount(SECRET, "db").andThen(spec -> spec.getReplicatedJobBuilder()));

    assertTrue(stack.rotate(SECRET, "db", "two").getWarnings(0).contains("--rerun-jobs"));
    assertEquals("one", stack.mounted(SECRET, "job"));

    assertFalse(api.accept(StackFixture.rotation(SECRET, "db", "two", true)).getCreated());
    assertEquals("two", stack.mounted(SECRET, "job"));
  }

  @Test
  void rotationWithEmptyDataIsRejected() {
    createByHand("one");
    var rotation = StackFixture.rotation(SECRET, "db", "", false);
    assertTrue(api.reject(rotation).message().contains("must be larger than 0"));
  }

  @Test
  void pruningSparesTheUsersOwnVersionThePreviousSpecAndLiveTasks() {
    createByHand("one");
    stack.put("web", stack.mount(SECRET, "db"));
    stack.rotate(SECRET, "db", "two");
    TaskId task = api.task("web", 1, new NodeId("node"), TaskState.RUNNING);
    api.apply(Change.AdvanceTask.desire(task, TaskState.REMOVE));
    stack.rotate(SECRET, "db", "three");
    stack.rotate(SECRET, "db", "four");
    stack.rotate(SECRET, "db", "five");
    assertEquals(List.of("db@1", "db@2", "db@4", "db"), stack.versions(SECRET, "db"));

    api.apply(Change.AdvanceTask.report(task, TaskStatus.of(TaskState.SHUTDOWN, api.now, "")));
    assertEquals("db@2", stack.rotate(SECRET, "db", "five").getPruned(0).getName());
  }

  @Test
  void deployOfARotatedValueKeepsTheCurrentValueEvenAfterPruning() {
    stack.apply(SECRET, "db", "leaked");
    String id = stack.rotate(SECRET, "db", "fresh").getId();
    assertEquals(List.of("db"), stack.versions(SECRET, "db"));

    ApplyDataResponse applied = stack.apply(SECRET, "db", "leaked");

    assertEquals(id, applied.getId());
    assertEquals(Action.UNCHANGED, applied.getAction());
    assertTrue(applied.getWarnings(0).contains("keeps its current value"));
    assertEquals(Action.NEW_VERSION, stack.apply(SECRET, "db", "newer").getAction());
  }

  @Test
  void workersAndClientsReceiveNothingDerivedFromAValue() {
    stack.apply(SECRET, "db", "leaked");
    stack.rotate(SECRET, "db", "fresh");
    Secret secret = (Secret) stack.current(SECRET, "db");

    assertTrue(secret.dataVersion().hasRevokedValues());
    assertFalse(ToWire.secret(secret).getDataVersion().hasRevokedValues());
    assertEquals(
        StackFixture.applyRequest(SECRET, "db", "x").getSecret().getAnnotations(),
        secret.annotations());
  }

  @Test
  void removingTheCurrentVersionRemovesAllVersionsUnlessOneIsInUse() {
    stack.apply(SECRET, "db", "one");
    stack.put("web", stack.mount(SECRET, "db"));
    var remove =
        SecretControl.remove(
            RemoveSecretRequest.newBuilder()
                .setSecretId(stack.apply(SECRET, "db", "two").getId())
                .build());
    assertEquals(
        "secret 'db' is in use by the following service: web", api.reject(remove).message());

    stack.removeService("web");
    api.accept(remove);
    assertTrue(api.snapshot.secrets().isEmpty());
  }

  private void rotateForWeb() {
    createByHand("one");
    stack.put("web", stack.mount(SECRET, "db"));
    stack.rotate(SECRET, "db", "two");
  }

  private Decision<UpdateServiceResponse> rollbackIn(UpdateStatus.UpdateState state) {
    api.apply(
        new Change.PutService(
            api.service("web")
                .withUpdateStatus(UpdateStatus.newBuilder().setState(state).build())));
    return ServiceControl.update(
        api.updateRequest("web", builder -> {}).toBuilder()
            .setRollback(UpdateServiceRequest.Rollback.PREVIOUS)
            .build());
  }

  /** No task runs in this fixture, so no version is known to be good. */
  private void setPrevious(ServiceSpec good) {
    Service failing = api.service("web");
    api.apply(
        new Change.PutService(
            failing.withSpec(
                failing.spec(), failing.endpoint(), failing.specVersion(), Optional.of(good))));
  }

  private List<Change> automaticRollback() throws RejectedException {
    return ServiceAdmission.rollBack(
        api.snapshot, api.service("web"), "a task failed", "", api.snapshot.at());
  }

  @Test
  void serviceRollbackKeepsARotation() {
    rotateForWeb();

    String warnings = api.accept(rollbackIn(COMPLETED)).getWarningsList().toString();

    assertEquals("two", stack.mounted(SECRET, "web"));
    assertTrue(warnings.contains("keeps its current value"), warnings);
  }

  @Test
  void failedRotationIsNotRolledBack() {
    rotateForWeb();

    String refusal = api.reject(rollbackIn(PAUSED)).message();

    assertTrue(refusal.contains("'swarm secret rotate db'"), refusal);
    assertEquals(
        refusal,
        assertThrows(RejectedException.class, this::automaticRollback).rejection().message());
  }

  @Test
  void rollbackOfAFailedImageKeepsARotationThatCameAfterIt() {
    createByHand("one");
    stack.put("web", stack.mount(SECRET, "db"));
    ServiceSpec good = api.service("web").spec();
    stack.edit("web", StackFixture.image("broken"));
    stack.rotate(SECRET, "db", "two");
    setPrevious(good);

    api.accept(rollbackIn(PAUSED));

    assertEquals("two", stack.mounted(SECRET, "web"));
    assertEquals(good.getTask().getContainer().getImage(), stack.imageOf("web"));
  }

  @Test
  void rollbackKeepsAnOldVersionThatTheUserHasMountedAgain() {
    rotateForWeb();
    String old = SECRET.versions(api.snapshot, "db").getFirst().id();
    stack.edit(
        "web",
        spec ->
            spec.getTaskBuilder()
                .getContainerBuilder()
                .getSecretsBuilder(0)
                .setSecretId(old)
                .setSecretName("db@1"));
    ServiceSpec good = api.service("web").spec();
    stack.edit("web", StackFixture.image("broken"));
    setPrevious(good);

    api.accept(rollbackIn(PAUSED));

    assertEquals("one", stack.mounted(SECRET, "web"));
  }
}
