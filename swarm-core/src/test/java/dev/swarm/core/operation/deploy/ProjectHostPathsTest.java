package dev.swarm.core.operation.deploy;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static dev.swarm.v1.HostPathContent.PATH_DATA;
import static dev.swarm.v1.HostPathContent.PATH_EMPTY;
import static dev.swarm.v1.HostPathContent.PATH_MISSING;
import static dev.swarm.v1.HostPathContent.PATH_SPECIAL;
import static dev.swarm.v1.HostPathContent.PATH_UNCHECKED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.control.volume.DataGate;
import dev.swarm.core.control.volume.HostPathSurvey;
import dev.swarm.core.control.volume.InventoryControl;
import dev.swarm.core.control.volume.PathCopySurvey;
import dev.swarm.core.data.volume.ComposeNames;
import dev.swarm.core.data.volume.VolumeEvents;
import dev.swarm.core.loop.Backlog;
import dev.swarm.core.loop.whatif.WhatIf;
import dev.swarm.core.model.HostPath;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.ExecLabels;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.orchestration.move.VolumeGroup;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.HeldNames;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.HostPathsResponse;
import dev.swarm.v1.KeepData;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeMark;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deploys projects with host paths on three nodes. */
class ProjectHostPathsTest {
  private static final String PATH = "/srv/app";
  private static final ServiceSpec WEB = writing(replicated("web", 2), PATH);
  private static final ServiceSpec WORKER = writing(replicated("worker", 1), PATH + "/jobs/");
  private static final ServiceSpec READER = reading(replicated("reader", 3), PATH);

  private final DeployFixture stack = new DeployFixture();
  private final ClusterFixture cluster = stack.cluster;
  private final NodeId a = new NodeId("n1");
  private final NodeId b = cluster.makeNativeNode(cluster.node("n2"));
  private final NodeId c = cluster.makeNativeNode(cluster.node("n3"));
  private final Map<List<Object>, HostPathContent> disks = new HashMap<>();
  private int surveys;

  @Test
  void allUsersRunWhereThePathHasData() {
    put(a, PATH, PATH_EMPTY);
    put(c, PATH, PATH_DATA);
    up(WEB, WORKER, READER);
    assertRunOn(c, "web", "worker", "reader");
  }

  @Test
  void firstNodeOutlivesTheServices() {
    cluster.availability(a, Availability.PAUSE);
    up(WEB, WORKER, READER);
    NodeId home = tasks("web").getFirst().node();
    assertRunOn(home, "web", "worker", "reader");
    down();
    cluster.availability(a, Availability.ACTIVE);

    cluster.submit(writing(job("web-run-1", 1, 1), PATH));
    assertEquals(home, cluster.tasks(service("web-run-1").id()).getFirst().node());
    up(replicas(WEB, 5));
    assertRunOn(home, "web");
  }

  @Test
  void serviceOutsideADeployWaitsForTheSurvey() {
    put(c, PATH, PATH_DATA);
    cluster.submit(WEB);
    assertWaits("web", "has not reported");
    survey();
    assertRunOn(c, "web");
    assertEquals(List.of(), HostPathSurvey.due(cluster.snapshot()));
  }

  @Test
  void changeOfAPathOrANodeWakesOnlyTheProjectsThatUseIt() {
    put(c, PATH, PATH_DATA);
    put(b, "/srv/other", PATH_DATA);
    up(WEB);
    cluster.submit(otherProject());
    survey();
    assertRunOn(b, "other");
    HostPathState path = HostPaths.of(cluster.snapshot(), service("web")).get(PATH);
    Change record = new Change.Put<>(StoredKinds.HOST_PATHS, new HostPath(Meta.NONE, path));

    assertEquals(Set.of("web"), woken(record));
    assertEquals(Set.of("other"), woken(new Change.PutService(service("other"))));
    assertEquals(Set.of("other"), woken(new Change.RemoveNode(b)));
    assertEquals(Set.of(), woken(new Change.RemoveNode(a)));
  }

  private static ServiceSpec otherProject() {
    return ServiceSpecFixtures.label(
        writing(replicated("other", 1), "/srv/other"), StackLabel.KEY, "another");
  }

  private Set<String> woken(Change change) {
    Snapshot state = cluster.snapshot();
    Snapshot.Step step = state.apply(state.index() + 1, cluster.now(), List.of(change));
    Set<String> names = new HashSet<>();
    VolumeEvents.forEachSlot(
        step.snapshot(), step.delta(), (id, slot) -> names.add(cluster.service(id).name()));
    return names;
  }

  @Test
  void surveyCoversOnlyTheGivenStacksAndNodes() {
    cluster.submit(WEB);
    cluster.submit(otherProject());

    assertEquals(List.of(), HostPathSurvey.due(cluster.snapshot(), Set.of(), Set.of()));
    assertEquals(
        List.of(new HostPathSurvey("another", List.of("/srv/other"), List.of(a, b, c))),
        HostPathSurvey.due(cluster.snapshot(), Set.of("another"), Set.of()));
    assertEquals(
        List.of(List.of(b), List.of(b)),
        HostPathSurvey.due(cluster.snapshot(), Set.of(), Set.of(b)).stream()
            .map(HostPathSurvey::nodes)
            .toList());
  }

  @Test
  void dataOnSeveralNodesNeedsAConstraintOnOneService() {
    put(a, PATH, PATH_DATA);
    put(c, PATH, PATH_DATA);
    assertContains("n1 or n3, which each have data in host path /srv/app", refusal(WEB));
    up(WEB, on(c, WORKER));
    assertRunOn(c, "web", "worker");
  }

  @Test
  void nodeLabelChoosesAmongPathsAndVolumes() {
    for (NodeId node : List.of(a, b, c)) {
      put(node, PATH, PATH_DATA);
      foundVolume(node);
    }
    up(
        adopted(WEB),
        adopted(reading(replicated("conf", 2), "/etc/app")),
        adopted(volume(replicated("db", 1), "data")),
        adopted(volume(replicated("cache", 1), "unreported")));
    assertRunOn(c, "web", "conf", "db", "cache");
  }

  @Test
  void exemptMountsLeaveReplicasSpread() {
    for (NodeId node : List.of(a, b, c)) {
      put(node, PATH, PATH_DATA);
      put(node, "/etc/localtime", PATH_DATA);
      put(node, "/run/agent", PATH_SPECIAL);
    }
    for (ServiceSpec spec :
        List.of(
            label(replicas(WEB, 3), ProjectLabels.SHARED_PATHS, "/mnt, /srv/"),
            writing(replicated("time", 3), "/etc/localtime"),
            writing(replicated("socket", 3), "/run/agent"),
            writing(global("global"), PATH),
            bind(replicated("plain", 3), PATH))) {
      up(spec);
      assertEquals(Set.of(a, b, c), nodesOf(spec.getAnnotations().getName()));
    }
    assertContains("absolute", refusal(label(WEB, ProjectLabels.SHARED_PATHS, "true")));
  }

  @Test
  void readOnlyPathThatNoNodeHasIsCreatedOnOneNodeOnly() {
    assertContains("as an empty directory", up(READER));
    ServiceSpec deployed = service("reader").spec();
    Mount mount = deployed.getTask().getContainer().getMounts(0);
    assertTrue(mount.getReadonly() && mount.getBindOptions().getCreatemountpoint());
    NodeId home = tasks("reader").getFirst().node();
    assertRunOn(home, "reader");

    put(home, PATH, PATH_DATA);
    assertEquals("[]", up(READER));
    assertEquals(deployed, service("reader").spec());

    cluster.availability(home, Availability.DRAIN);
    assertWaits("reader", "host path /srv/app");
  }

  @Test
  void createdReadOnlyPathFollowsFilesOnAnotherNode() {
    up(READER);
    NodeId home = tasks("reader").getFirst().node();
    NodeId other = home.equals(c) ? b : c;
    put(home, PATH, PATH_EMPTY);
    put(other, PATH, PATH_DATA);
    down();
    up(READER);
    assertRunOn(other, "reader");
  }

  @Test
  void readOnlyPathIsNotCreatedIfThatCouldHideFiles() {
    String missing = "read-only host path /srv/app does not exist";
    ServiceSpec withOptions =
        with(
            READER,
            all ->
                all.getTaskBuilder()
                    .getContainerBuilder()
                    .getMountsBuilder(0)
                    .setBindOptions(Mount.BindOptions.getDefaultInstance()));
    assertContains(missing, refusal(withOptions));

    put(b, PATH, PATH_DATA);
    assertContains(missing, refusal(on(c, READER)));

    up(READER);
    put(b, PATH, PATH_MISSING);
    assertContains(missing, refusal(READER));
  }

  @Test
  void readOnlyPathDecidesTheNode() {
    put(b, PATH, PATH_DATA);
    up(READER);
    assertRunOn(b, "reader");

    cluster.availability(b, Availability.DRAIN);
    assertWaits("reader", "missing on 2 nodes: /srv/app");
    put(c, PATH, PATH_DATA);
    survey();
    assertRunOn(c, "reader");
  }

  @Test
  void readerJoinsALaterWriter() {
    List.of(a, b, c).forEach(node -> put(node, PATH, PATH_EMPTY));
    up(READER);
    up(READER, on(c, WEB));
    assertRunOn(c, "web", "reader");
  }

  @Test
  void downNodeBlocksAFirstUseButOldNodeOnlyWarns() {
    cluster.state(b, Node.State.DOWN);
    assertContains("n2, which has not reported", refusal(WEB));
    cluster.state(b, Node.State.READY);
    put(b, PATH, PATH_UNCHECKED);
    assertContains("cannot check host path /srv/app on node n2", up(WEB));
  }

  @Test
  void noDrainOrNodeLabelReleasesATask() {
    put(c, PATH, PATH_DATA);
    up(WEB);
    up(constraint(WEB, "node.labels.old!=true"));
    cluster.availability(c, Availability.DRAIN);
    assertWaits("web", "--availability active n3");
    cluster.label(c, "old", "true");
    cluster.availability(c, Availability.ACTIVE);
    assertWaits("web", "copy the path to another node");
    cluster.label(c, "old", "false");
    assertRunOn(c, "web");
  }

  @Test
  void constraintEndsTheWaitForAFailedNode() {
    put(c, PATH, PATH_DATA);
    up(WEB);
    cluster.state(c, Node.State.DOWN);
    cluster.advanceTime(Duration.ofHours(1));
    assertEquals(Set.of(c), nodesOf("web"));
    assertRefused("no other node that they allow has a copy", on(b, WEB));
    put(b, PATH, PATH_DATA);
    up(on(b, WEB));
    assertRunOn(b, "web");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lostNodesAnswerFromBeforeTheFirstWriteReleasesNothing(boolean removed) {
    up(on(c, WEB));
    cluster.state(c, Node.State.DOWN);
    if (removed) {
      remove(c);
    }
    assertRefused("no other node that they allow has a copy", on(b, WEB));
    up(label(on(b, WEB), LeaveVolumes.LABEL, "true"));
    assertRunOn(b, "web");
  }

  @Test
  void droppingTheConstraintOfARemovedNodeNeedsACopy() {
    up(on(c, WEB));
    remove(c);
    assertRefused("no other node that they allow has a copy", WEB);
    put(b, PATH, PATH_DATA);
    up(WEB);
    assertRunOn(b, "web");
  }

  @Test
  void returnToAFormerNodeNeedsConsentBecauseItsCopyIsOutOfDate() {
    put(a, PATH, PATH_DATA);
    up(WEB, WORKER);
    put(b, PATH, PATH_DATA);
    up(on(b, WEB), on(b, WORKER));
    assertRunOn(b, "web", "worker");

    assertRefused("the one that the service left earlier", on(a, WEB), on(a, WORKER));
    up(
        label(on(a, WEB), LeaveVolumes.LABEL, "true"),
        label(on(a, WORKER), LeaveVolumes.LABEL, "true"));
    assertRunOn(a, "web", "worker");
  }

  private void remove(NodeId node) {
    cluster.apply(
        NodeControl.removal(cluster.node(node), cluster.snapshot(), cluster.now())
            .toArray(Change[]::new));
  }

  /** Asserts that a deploy with default settings is refused. */
  private void assertRefused(String reason, ServiceSpec... services) {
    assertContains(reason, assertThrows(AssertionError.class, () -> up(services)).toString());
  }

  @Test
  void pathOfARemovedNodeIsFoundAgainOnlyByADeploy() {
    put(c, PATH, PATH_DATA);
    up(WEB, WORKER);
    List<Change> removal = NodeControl.removal(cluster.node(c), cluster.snapshot(), cluster.now());
    assertContains(
        "host path /srv/app of project shop leaves the swarm",
        DataGate.warnings(cluster.snapshot(), removal, cluster.node(c), cluster.now()).toString());
    cluster.apply(removal.toArray(Change[]::new));
    assertContains("but was removed", refusal(WEB, WORKER));

    put(b, PATH, PATH_DATA);
    survey();
    assertWaits("web", "restore the path on one node");
    up(WEB, WORKER);
    assertRunOn(b, "web", "worker");
  }

  @Test
  void copiedPathPassesTheGateAndNothingReturnsToTheOldCopy() {
    put(a, PATH, PATH_DATA);
    up(WEB, WORKER, READER);
    assertRefused("no other node that they allow has a copy", on(b, WEB), on(b, WORKER), READER);
    put(b, PATH, PATH_DATA);
    assertContains("exclude node n1, which has host path /srv/app", refusal(on(b, WEB)));
    up(on(b, WEB), on(b, WORKER), READER);
    assertRunOn(b, "web", "worker", "reader");

    down();
    put(b, PATH, PATH_EMPTY);
    assertContains("is empty on node n2", up(WEB, WORKER));
    assertRunOn(b, "web", "worker");
  }

  @Test
  void rollbackKeepsTheConstraintsOfTheCurrentData() {
    up(on(a, WEB));
    up(on(b, WEB));
    UpdateServiceRequest rollback =
        ClusterFixture.updateOf(service("web"))
            .setRollback(UpdateServiceRequest.Rollback.PREVIOUS)
            .build();
    assertContains(
        "keeps its current constraints",
        cluster.accept(ServiceControl.update(rollback)).getWarningsList().toString());
    assertRunOn(b, "web");
  }

  @Test
  void oneServicesConstraintTakesNoOtherFromItsData() {
    put(a, PATH, PATH_DATA);
    up(WEB, WORKER);
    up(WEB, on(b, WORKER));
    down();
    assertContains("is split", up(WEB, on(b, WORKER)));
    assertRunOn(a, "web");
    assertRunOn(b, "worker");
  }

  @Test
  void leavingFoundDataOrAMountPassesTheGate() {
    put(a, PATH, PATH_DATA);
    assertContains("exclude node n1", refusal(on(b, WEB)));
    up(WEB);
    assertContains(
        "no longer mounts host path /srv/app", refusal(writing(replicated("web", 2), "/srv/app2")));
  }

  @Test
  void emptyFirstNodeYieldsToDataAfterDown() {
    up(on(a, WEB), WORKER);
    down();
    put(a, PATH, PATH_EMPTY);
    put(c, PATH, PATH_DATA);
    up(WEB, WORKER);
    assertRunOn(c, "web", "worker");
  }

  @Test
  void knownBackupCopyDoesNotReplaceAnEmptyPath() {
    put(a, PATH, PATH_DATA);
    up(WEB);
    put(b, PATH, PATH_DATA);
    up(WEB);
    down();
    put(a, PATH, PATH_EMPTY);
    assertContains("is empty on node n1", up(WEB));
    assertRunOn(a, "web");
  }

  @Test
  void adoptedPathStaysOnItsNodeWhileItIsEmpty() {
    up(adopted(WEB));
    down();
    put(a, PATH, PATH_DATA);
    up(adopted(WEB));
    assertRunOn(c, "web");
  }

  @Test
  void dependencyStartsWhereALaterServiceHasItsPath() {
    put(c, PATH, PATH_DATA);
    DeployRequest.Builder request = stack.request(project(volume(replicated("db", 1), "data")));
    request
        .getSpecBuilder()
        .addServices(DeployFixture.after(volume(replicas(WEB, 1), "data"), Goal.RUNNING, "db"));
    cluster.accept(deploy(request.build()));
    stack.finish(Deployment.State.SUCCEEDED);
    assertRunOn(c, "db", "web");
  }

  @Test
  void newVolumeIsImportedBesideThePath() throws RejectedException {
    put(c, PATH, PATH_DATA);
    DeployRequest request = stack.request(volume(replicas(WEB, 1), "data")).build();
    Snapshot state = prepare(request).findings().applyTo(cluster.snapshot());
    DeployControl.Preview preview =
        DeployControl.preview(state, request, cluster.now(), stack.caller);
    assertEquals(
        "n3",
        WhatIf.deploy(Backlog.unknown(state), preview, cluster.now(), () -> false)
            .getVolumes(0)
            .getImportNode());
  }

  @Test
  void dataOnDifferentNodesNamesTheRemedy() {
    put(c, PATH, PATH_DATA);
    put(b, "/srv/other", PATH_DATA);
    assertContains("copy them to one node", refusal(writing(WEB, "/srv/other")));

    List.of(a, b, c).forEach(node -> cluster.runtimes(node, "container"));
    foundVolume(a);
    cluster.submit(volume(replicas(WEB, 1), "data"));
    survey();
    assertWaits("web", "swarm volume move data n3");
    VolumeGroup group = new VolumeGroup(cluster.snapshot(), List.of("data"), a);
    assertEquals(Optional.empty(), group.misfit(cluster.node(c)));
    assertContains(PATH, group.misfit(cluster.node(b)).orElseThrow());
  }

  @Test
  void secondProjectJoinsAnEmptyPathUnlessConstrained() {
    up(on(c, WEB));
    cluster.submit(label(WORKER, StackLabel.KEY, "blog"));
    cluster.submit(label(on(a, writing(replicated("test", 1), PATH)), StackLabel.KEY, "test"));
    assertRunOn(a, "test");
    cluster.apply(new Change.RemoveService(service("test").id()));
    survey();
    assertRunOn(c, "web", "worker");
  }

  @Test
  void readerOfAnotherProjectAvoidsAStaleCopy() {
    List.of(a, c).forEach(node -> put(node, PATH, PATH_DATA));
    up(on(c, WEB));
    cluster.submit(label(READER, StackLabel.KEY, "backup"));
    survey();
    assertRunOn(c, "reader");
  }

  @Test
  void projectFromBeforeHostPathsWereRecordedKeepsItsNodes() {
    upAndUpgrade(5, WEB, READER);
    List<Task> before = tasks("web");
    assertEquals(2, nodesOf("web").size());
    List.of(a, b, c).forEach(node -> put(node, PATH, PATH_DATA));

    up(with(WEB, spec -> spec.getTaskBuilder().setForceUpdate(1)), READER);
    for (int slot = 1; slot <= 2; slot++) {
      Task next = cluster.only(cluster.liveTasks(service("web").id(), slot));
      Task old =
          before.stream().filter(task -> task.slot().equals(next.slot())).findAny().orElseThrow();
      assertNotEquals(old.id(), next.id());
      assertEquals(old.node(), next.node());
    }
    assertEquals(Set.of(a, b, c), nodesOf("reader"));
  }

  @Test
  void taskFromBeforeHostPathsWereRecordedKeepsItsNode() {
    upAndUpgrade(0, WORKER);
    NodeId home = tasks("worker").getFirst().node();
    survey();
    cluster.availability(home, Availability.DRAIN);
    assertWaits("worker", "--availability active");
  }

  @Test
  void deployerCannotSurveyAPathThatItMayNotMount() {
    stack.actAs(Permissions.of(new Principal("ci", Role.DEPLOYER, List.of("shop"), List.of())));
    ServiceSpec web = writing(replicated("shop_web", 1), PATH);
    assertContains("role deployer", refusal(web));
    assertEquals(0, surveys);
  }

  @Test
  void serviceThatUsesItsMachineWaitsForIt() {
    up(label(adopted(replicated("agent", 2)), ProjectLabels.ON_NODE, PATH));
    assertRunOn(c, "agent");

    cluster.availability(c, Availability.DRAIN);
    assertWaits("agent", "--availability active n3");
  }

  @Test
  void rollbackDoesNotSplitTheWritersOfAPath() {
    up(on(a, WEB), on(a, WORKER));
    up(on(a, WEB), on(b, WORKER));
    UpdateServiceRequest rollback =
        ClusterFixture.updateOf(service("worker"))
            .setRollback(UpdateServiceRequest.Rollback.PREVIOUS)
            .build();

    assertContains(
        "returns to node n1",
        cluster.accept(ServiceControl.update(rollback)).getWarningsList().toString());
    assertRunOn(a, "web", "worker");
  }

  @Test
  void rollbackLeavesAWriterThatAnEarlierDeployHadMoved() {
    up(on(a, WEB), on(a, WORKER));
    up(on(a, WEB), on(b, WORKER));
    up(on(a, WEB), WORKER);
    up(on(a, WEB), on(b, WORKER));

    rollBack("worker");
    up(on(a, WEB), with(WORKER, spec -> spec.getTaskBuilder().setForceUpdate(1)));

    assertRunOn(b, "worker");
  }

  @Test
  void rollbackLeavesAWriterOnTheNodeThatItHadBeforeHostPathsWereRecorded() {
    upAndUpgrade(5, on(a, WEB), WORKER);
    NodeId home = tasks("worker").getFirst().node();
    assertNotEquals(a, home);
    up(on(a, WEB), on(home, WORKER));

    rollBack("worker");
    up(on(a, WEB), with(WORKER, spec -> spec.getTaskBuilder().setForceUpdate(1)));

    assertRunOn(home, "worker");
  }

  private void rollBack(String name) {
    cluster.accept(
        ServiceControl.update(
            ClusterFixture.updateOf(service(name))
                .setRollback(UpdateServiceRequest.Rollback.PREVIOUS)
                .build()));
  }

  @Test
  void nodeWithDataHoldsTheNamesOfDockerComposesContainers() {
    put(c, PATH, PATH_DATA);
    up(WEB, label(project(replicated("cache", 1)), ExecLabels.CONTAINER_NAME, "redis"));
    assertRunOn(c, "web");

    Map<NodeId, HeldNames> held = ComposeNames.byNode(cluster.snapshot());
    assertEquals(Set.of(c), held.keySet());
    assertEquals(
        Set.of("shop-web-1", "shop-web-2", "shop_web_1", "shop_web_2", "redis"),
        held.getOrDefault(c, HeldNames.getDefaultInstance()).getProjectsMap().keySet());

    down();
    assertEquals(Map.of(), ComposeNames.byNode(cluster.snapshot()));
  }

  private static ServiceSpec project(ServiceSpec spec) {
    return label(label(spec, ProjectLabels.PROJECT, "shop"), StackLabel.KEY, "shop");
  }

  private ServiceSpec adopted(ServiceSpec spec) {
    return label(project(spec), ProjectLabels.NODE, c.value());
  }

  private static ServiceSpec writing(ServiceSpec spec, String path) {
    return mounting(spec, path, false);
  }

  private static ServiceSpec reading(ServiceSpec spec, String path) {
    return mounting(spec, path, true);
  }

  private static ServiceSpec mounting(ServiceSpec spec, String path, boolean readOnly) {
    return with(
        project(spec),
        all ->
            all.getTaskBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(Mount.Type.BIND)
                .setSource(path)
                .setTarget(path)
                .setReadonly(readOnly));
  }

  private static ServiceSpec on(NodeId node, ServiceSpec spec) {
    return constraint(spec, "node.id==" + node.value());
  }

  private void put(NodeId node, String path, HostPathContent content) {
    disks.put(List.of(node, path), content);
  }

  private void foundVolume(NodeId node) {
    cluster.accept(
        InventoryControl.record(
            node,
            VolumeInventory.newBuilder()
                .putMarks("data", VolumeMark.newBuilder().setDataId(7).build())
                .build()));
  }

  private Map<NodeId, HostPathsResponse> answers(HostPathSurvey survey) {
    surveys++;
    Map<NodeId, HostPathsResponse> answers = new HashMap<>();
    for (NodeId node : survey.nodes()) {
      HostPathsResponse.Builder answer = HostPathsResponse.newBuilder();
      survey
          .paths()
          .forEach(
              path -> answer.addContents(disks.getOrDefault(List.of(node, path), PATH_MISSING)));
      answers.put(node, answer.build());
    }
    return answers;
  }

  private void survey() {
    HostPathSurvey.due(cluster.snapshot()).forEach(due -> cluster.accept(due.record(answers(due))));
  }

  private HostPathPreparation.Prepared prepare(DeployRequest request) throws RejectedException {
    HostPathPreparation.Findings copies = copies(request);
    return HostPathPreparation.of(
            copies.applyTo(cluster.snapshot()), request, cluster.now(), stack.caller)
        .map(valid ->
            valid.complete(answers(valid.survey()), cluster.now(), stack.caller).after(copies))
        .orElse(new HostPathPreparation.Prepared(request, copies));
  }

  private HostPathPreparation.Findings copies(DeployRequest request) {
    HostPathPreparation.Findings all = HostPathPreparation.Findings.NONE;
    for (var service : request.getSpec().getServicesList()) {
      for (PathCopySurvey survey :
          PathCopySurvey.of(cluster.snapshot(), service.getSpec()).stream().toList()) {
        Map<NodeId, HostPathsResponse> answers = answers(survey.questions());
        all = all.and(state -> survey.changes(state, answers));
      }
    }
    return all;
  }

  private Decision<DeployControl.Started> deploy(DeployRequest request) {
    try {
      HostPathPreparation.Prepared prepared = prepare(request);
      return prepared.findings().before(DeployControl.start(prepared.request(), stack.caller));
    } catch (RejectedException e) {
      return (draft, context) -> Verdict.reject(e.rejection());
    }
  }

  /** Returns the warnings. */
  private String up(ServiceSpec... services) {
    DeployControl.Started started = cluster.accept(deploy(stack.request(services).build()));
    stack.finish(Deployment.State.SUCCEEDED);
    return started.response().getWarningsList().toString();
  }

  private String refusal(ServiceSpec... services) {
    Verdict<?> verdict =
        deploy(stack.request(services).setKeepData(KeepData.KEEP_DATA_ALL).build())
            .decide(cluster.snapshot(), StoredDeploys.trial(cluster.snapshot(), cluster.now()));
    return verdict instanceof Verdict.Rejected<?> rejected
        ? rejected.rejection().message()
        : "accepted";
  }

  private void down() {
    cluster.snapshot().services().keys().forEach(id -> cluster.apply(new Change.RemoveService(id)));
    cluster.run();
  }

  private Service service(String name) {
    return cluster.snapshot().serviceNamed(name).orElseThrow();
  }

  private List<Task> tasks(String name) {
    stack.run(Duration.ofSeconds(10));
    return cluster.liveTasks(service(name).id());
  }

  private Set<NodeId> nodesOf(String name) {
    return tasks(name).stream().map(Task::node).collect(Collectors.toSet());
  }

  private void assertRunOn(NodeId node, String... names) {
    for (String name : names) {
      assertEquals(
          Set.of(node), nodesOf(name), () -> name + ": " + tasks(name).getLast().status().err());
    }
  }

  private void assertWaits(String name, String reason) {
    cluster.run();
    cluster.advanceTime(Duration.ofDays(1));
    assertRunOn(NodeId.NONE, name);
    assertContains(reason, tasks(name).getLast().status().err());
  }

  private static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }

  /** Upgrades a swarm from feature level 9, which placed tasks regardless of their host paths. */
  private void upAndUpgrade(long historyLimit, ServiceSpec... specs) {
    cluster.cluster(9, historyLimit);
    up(
        Stream.of(specs)
            .map(spec -> label(spec, ProjectLabels.SHARED_PATHS, "/srv"))
            .toArray(ServiceSpec[]::new));
    for (Service shared : cluster.snapshot().services().stream().toList()) {
      ServiceSpec.Builder spec = shared.spec().toBuilder();
      spec.getAnnotationsBuilder().removeLabels(ProjectLabels.SHARED_PATHS);
      cluster.apply(
          new Change.PutService(
              shared.withSpec(
                  spec.build(), shared.endpoint(), shared.specVersion(), shared.previous())));
    }
    cluster.apply(
        cluster.snapshot().table(StoredKinds.HOST_PATHS).stream()
            .map(path -> new Change.Remove(StoredKinds.HOST_PATHS, path.id()))
            .toArray(Change[]::new));
    cluster.cluster(FeatureLevel.MINIMUM, historyLimit);
  }
}
