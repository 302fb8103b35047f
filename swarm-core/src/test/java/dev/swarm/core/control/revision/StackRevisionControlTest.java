package dev.swarm.core.control.revision;

import static dev.swarm.core.control.revision.PayloadType.CONFIG;
import static dev.swarm.core.control.revision.PayloadType.SECRET;
import static dev.swarm.core.control.revision.StackFixture.image;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.control.network.NetworkControl;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.model.spec.SystemService;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RevisionSummary;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.StackRevision;
import docker.swarmkit.v1.CreateNetworkRequest;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StackRevisionControlTest {
  private static final String PINNED = "nginx:1@sha256:" + "a".repeat(64);
  private static final Consumer<ServiceSpec.Builder> JOB = spec -> spec.getReplicatedJobBuilder();

  private final StackFixture stack = new StackFixture();
  private final ControlApiFixture api = stack.api;

  private void deploy(String image, boolean succeeded) {
    stack.put("web", image(image));
    stack.deployed(succeeded);
  }

  private void deployWith(PayloadType type, String data) {
    stack.apply(type, "file", data);
    stack.put("web", stack.mount(type, "file"));
    stack.deployed(true);
  }

  private static RecordRevisionRequest recordRequest(String name) {
    return RecordRevisionRequest.newBuilder().setStack(name).build();
  }

  @Test
  void rollbackRestoresDigestsAndTheSetOfServices() {
    stack.put("old", builder -> {});
    stack.put("same", builder -> {});
    deploy(PINNED, true);
    stack.removeService("old");
    stack.put("new", builder -> {});
    deploy("nginx:2", true);
    Service same = api.service("same");

    assertEquals(1, stack.rollBack(0).getRestored());

    assertEquals(PINNED, stack.imageOf("web"));
    assertEquals(Set.of("old", "same", "web"), Set.copyOf(api.snapshot.servicesByName().keys()));
    assertEquals(same, api.service("same"));
    RevisionSummary last = stack.history().getLast();
    assertEquals("rollback to 1", last.getDescription());
    assertEquals(List.of("added old", "updated web", "removed new"), last.getChangesList());
    assertTrue(last.getCurrent());
  }

  @ParameterizedTest
  @CsvSource({"nginx:3, nginx:2", "nginx:2, nginx:1"})
  void rollbackAfterAStopAndADeployRunsThePreviousVersion(String deployed, String restored) {
    deploy("nginx:1", true);
    deploy("nginx:2", true);
    stack.edit("web", StoppedServices::stop);
    stack.record(StackRevision.Cause.BASELINE);
    deploy(deployed, true);

    stack.rollBack(0);

    assertEquals(restored, stack.imageOf("web"));
    assertEquals(1, api.service("web").mode().slots());
  }

  @Test
  void rollbackOfAStoppedStackSkipsTheVersionThatWasStopped() {
    deploy("nginx:1", true);
    deploy("nginx:2", true);
    stack.edit("web", StoppedServices::stop);

    stack.rollBack(0);

    assertEquals("nginx:1", stack.imageOf("web"));
    assertEquals(1, api.service("web").mode().slots());
  }

  @Test
  void rollbackStartsAStoppedStackThatHasNoEarlierVersion() {
    deploy("nginx:1", true);
    stack.edit("web", StoppedServices::stop);

    stack.rollBack(0);

    assertEquals(1, api.service("web").mode().slots());
  }

  @Test
  void serviceRollbackAfterAStopAndAStartWarnsThatNothingChanges() {
    deploy("nginx:1", true);
    deploy("nginx:2", true);
    stack.edit("web", StoppedServices::stop);
    stack.edit("web", StoppedServices::start);

    List<String> warnings =
        api.accept(
                ServiceControl.update(
                    api.updateRequest("web", unchanged -> {}).toBuilder()
                        .setRollback(UpdateServiceRequest.Rollback.PREVIOUS)
                        .build()))
            .getWarningsList();

    assertTrue(warnings.toString().contains("changes nothing"), warnings::toString);
  }

  @Test
  void serviceRollbackAfterAStopAndADeployRunsThePreviousVersion() {
    deploy("nginx:1", true);
    stack.edit("web", StoppedServices::stop);
    deploy("nginx:2", true);

    api.accept(
        ServiceControl.update(
            api.updateRequest("web", unchanged -> {}).toBuilder()
                .setRollback(UpdateServiceRequest.Rollback.PREVIOUS)
                .build()));

    assertEquals("nginx:1", stack.imageOf("web"));
    assertEquals(1, api.service("web").mode().slots());
  }

  @Test
  void rollbackRemovesAHostAddressThatWasAddedToAPort() {
    for (String address : List.of("", "127.0.0.1")) {
      PortConfig port =
          PortConfig.newBuilder()
              .setTargetPort(80)
              .setPublishedPort(80)
              .setPublishMode(PortConfig.PublishMode.HOST)
              .setHostIp(address)
              .build();
      stack.put("web", spec -> spec.getEndpointBuilder().clearPorts().addPorts(port));
      stack.deployed(true);
    }
    assertEquals("127.0.0.1", api.service("web").spec().getEndpoint().getPorts(0).getHostIp());

    stack.rollBack(1);

    assertEquals("", api.service("web").spec().getEndpoint().getPorts(0).getHostIp());
  }

  @Test
  void rollbackAdvisesNoPinIfItRecreatesAServiceWithALocalVolume() {
    Mount volume =
        Mount.newBuilder().setType(Mount.Type.VOLUME).setSource("data").setTarget("/data").build();
    stack.put("db", spec -> spec.getTaskBuilder().getContainerBuilder().addMounts(volume));
    deploy("nginx:1", true);
    stack.removeService("db");
    stack.deployed(true);

    assertEquals(List.of(), stack.rollBack(1).getWarningsList());
  }

  @Test
  void rollbackThatOnlySkipsAFailedJobRecordsNoRevisionToFinish() {
    stack.put("migrate", JOB.andThen(image("app:1")));
    stack.deployed(true);
    stack.put("migrate", JOB.andThen(image("app:2")));
    stack.deployed(false);

    assertEquals(0, stack.rollBack(1).getRecorded());
  }

  @Test
  void unchangedDeployAddsNoRevision() {
    deploy("nginx:1", true);
    stack.edit("web", spec -> spec.getTaskBuilder().setForceUpdate(1));
    assertEquals(1, stack.record(StackRevision.Cause.BASELINE));
    assertEquals(1, stack.deployed(false));
    assertEquals(StackRevision.Status.SUCCEEDED, stack.history().getFirst().getStatus());
  }

  @Test
  void defaultRollbackSkipsFailedRevisionsWhichNeverEvictTheLastGoodOne() {
    deploy("nginx:good", true);
    for (int i = 0; i < 15; i++) {
      deploy("nginx:bad" + i, false);
    }
    assertEquals(RevisionRecorder.REVISIONS_MAX, stack.history().size());

    stack.rollBack(0);

    assertEquals("nginx:good", stack.imageOf("web"));
    assertEquals(Rejection.Kind.NOT_FOUND, api.reject(StackFixture.rollback(0, false)).kind());
  }

  @Test
  void rollbackRecordsManualChangesSoThatItCanBeUndone() {
    deploy("nginx:1", true);
    stack.edit("web", image("nginx:manual"));
    assertFalse(stack.history().getFirst().getCurrent());

    stack.rollBack(0);
    assertEquals("nginx:1", stack.imageOf("web"));
    stack.rollBack(0);
    assertEquals("nginx:manual", stack.imageOf("web"));
  }

  @Test
  void rollbackGivesTheRestoredVersionItsNameBack() {
    for (PayloadType type : PayloadType.values()) {
      deployWith(type, "one");
      deployWith(type, "two");

      stack.rollBack(0);

      assertEquals("one", stack.mounted(type, "web"));
      assertEquals(List.of("file", "file@2"), stack.versions(type, "file"));
    }
  }

  @Test
  void rollbackKeepsARotatedSecretButRestoresARotatedConfig() {
    deployWith(SECRET, "leaked");
    stack.rotate(SECRET, "file", "fresh");
    assertTrue(stack.rollBack(1).getWarnings(0).contains("rotated or removed"));
    assertEquals("fresh", stack.mounted(SECRET, "web"));

    deployWith(CONFIG, "one");
    stack.rotate(CONFIG, "file", "two");
    stack.rollBack(0);
    assertEquals("one", stack.mounted(CONFIG, "web"));
  }

  @Test
  void rollbackToARemovedSecretIsRejectedUntilItIsCreatedAgain() {
    deployWith(SECRET, "one");
    deploy("nginx:2", true);
    api.apply(SECRET.remove(stack.current(SECRET, "file")));

    assertEquals(
        "cannot roll back stack app to revision 1: secret file was removed: create it again first",
        api.reject(StackFixture.rollback(1, false)).message());

    stack.apply(SECRET, "file", "two");
    stack.rollBack(1);
    assertEquals("two", stack.mounted(SECRET, "web"));
  }

  @Test
  void jobsAreRestoredOnlyOnRequest() {
    stack.put("job", JOB.andThen(image("migrate:1")));
    deploy("nginx:1", true);
    stack.put("job", JOB.andThen(image("migrate:2")));
    deploy("nginx:2", true);
    Service job = api.service("job");

    assertTrue(stack.rollBack(1).getWarnings(0).contains("--rerun-jobs"));
    assertEquals(job, api.service("job"));

    api.accept(StackFixture.rollback(1, true));
    assertEquals("migrate:1", stack.imageOf("job"));
    assertEquals(2, api.service("job").job().orElseThrow().getJobIteration().getIndex());
  }

  @Test
  void rollbackThatRerunsJobsStopsAtARevisionThatDiffersOnlyInAJob() {
    deploy("nginx:1", true);
    stack.put("job", JOB.andThen(image("migrate:1")));
    deploy("nginx:2", true);
    stack.put("job", JOB.andThen(image("migrate:2")));
    deploy("nginx:2", true);

    api.accept(StackFixture.rollback(0, true));
    assertEquals("migrate:1", stack.imageOf("job"));
    assertEquals("nginx:2", stack.imageOf("web"));
  }

  @Test
  void systemServiceIsKeptWithAWarning() {
    deploy("nginx:1", true);
    stack.put(
        "shipper",
        spec -> {
          spec.getGlobalBuilder();
          spec.getAnnotationsBuilder().putLabels(SystemService.LABEL, "true");
        });
    deploy("nginx:2", true);

    RollBackStackResponse rollback = stack.rollBack(1);

    assertTrue(api.service("shipper").isSystem());
    assertTrue(rollback.getWarnings(0).contains("system service shipper"));
  }

  @Test
  void serviceWithAnotherModeIsReplaced() {
    deploy("nginx:1", true);
    stack.removeService("web");
    stack.put("web", spec -> spec.getGlobalBuilder());

    stack.rollBack(1);

    assertFalse(api.service("web").mode().isGlobal());
  }

  @Test
  void portMovesBackEvenIfItsHolderIsRestoredLater() {
    api.addIngress();
    Consumer<ServiceSpec.Builder> port =
        spec -> spec.getEndpointBuilder().addPorts(ControlApiFixture.port(80, 80));
    stack.put("a", port);
    stack.put("b", builder -> {});
    stack.deployed(true);
    stack.put("a", builder -> {});
    stack.put("b", port);

    stack.rollBack(1);

    assertEquals(80, api.service("a").endpoint().getPorts(0).getPublishedPort());
  }

  @Test
  void rollbackFindsANetworkThatWasCreatedAgain() {
    var request = CreateNetworkRequest.newBuilder();
    request.getSpecBuilder().getAnnotationsBuilder().setName("net");
    String first = api.accept(NetworkControl.create(request.build())).getNetwork().getId();
    stack.put("web", spec -> spec.getTaskBuilder().addNetworksBuilder().setTarget(first));
    stack.deployed(true);
    stack.removeService("web");
    api.apply(new Change.RemoveNetwork(first));
    assertTrue(api.reject(StackFixture.rollback(1, false)).message().contains("network net was"));

    String second = api.accept(NetworkControl.create(request.build())).getNetwork().getId();
    stack.rollBack(1);

    assertEquals(second, api.service("web").spec().getTask().getNetworks(0).getTarget());
  }

  @Test
  void rollbackKeepsTheRestartCounterAndSendsCredentialsOnlyToTheirRegistry() {
    deploy("a.example/web:1", true);
    deploy("b.example/web:1", true);
    stack.edit(
        "web",
        image("b.example/web:2")
            .andThen(spec ->
                spec.getTaskBuilder()
                    .setForceUpdate(3)
                    .getContainerBuilder()
                    .getPullOptionsBuilder()
                    .setRegistryAuth("token")));

    stack.rollBack(2);
    TaskSpec task = api.service("web").spec().getTask();
    assertEquals(3, task.getForceUpdate());
    assertEquals("token", task.getContainer().getPullOptions().getRegistryAuth());

    stack.rollBack(1);
    assertFalse(api.service("web").spec().getTask().getContainer().hasPullOptions());
  }

  @Test
  void revisionsOfARemovedStackAreDroppedByAnotherStacksDeploy() {
    deploy("nginx:1", true);
    api.accept(StackRevisionControl.record(recordRequest("other")));
    assertEquals(1, stack.history().size());

    stack.removeService("web");
    api.accept(StackRevisionControl.record(recordRequest("other")));
    assertTrue(api.snapshot.stackRevisions().isEmpty());
  }

  @Test
  void oversizedStackIsNotRecorded() {
    for (int i = 0; i < 10; i++) {
      stack.put(
          "web" + i,
          spec -> spec.getTaskBuilder().getContainerBuilder().addEnv("A=" + "x".repeat(30_000)));
    }
    var record = StackRevisionControl.record(recordRequest(StackFixture.STACK));
    assertTrue(api.reject(record).message().contains("256 KiB"));
  }
}
