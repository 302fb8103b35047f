package dev.swarm.core.loop.adopt;

import static dev.swarm.core.loop.adopt.DockerSwarmFixture.LIVE;
import static dev.swarm.core.loop.adopt.DockerSwarmFixture.SELF;
import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.meshPort;
import static dev.swarm.core.stage.ServiceSpecFixtures.network;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.restart;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.swarm.core.api.Privilege;
import dev.swarm.core.loop.adopt.AdoptionReport.AffectedService;
import dev.swarm.core.loop.adopt.AdoptionReport.Finding;
import dev.swarm.core.loop.adopt.AdoptionReport.Imported;
import dev.swarm.core.loop.adopt.AdoptionReport.Procedure;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.Extension;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import docker.swarmkit.v1.Volume;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class AdoptionCheckTest {
  private static final AdoptionFacts STOPPED =
      new AdoptionFacts(LIVE.directory(), true, false, true, Set.of(), List.of());
  private static final String SOCKET = "/var/run/docker.sock";

  private final DockerSwarmFixture swarm = new DockerSwarmFixture();

  private static List<String> codes(List<Finding> findings) {
    return findings.stream().map(Finding::code).toList();
  }

  private static List<String> commands(List<AdoptionReport.Step> steps) {
    return steps.stream()
        .flatMap(step -> step.commands().stream().map(command -> step.host() + "$ " + command))
        .toList();
  }

  private static void assertBlocked(String code, Consumer<DockerSwarmFixture> change) {
    DockerSwarmFixture swarm = new DockerSwarmFixture();
    change.accept(swarm);
    AdoptionReport report = swarm.report();
    assertEquals(List.of(code), codes(report.blockers()));
    assertFalse(report.isSupported());
    assertEquals(List.of(), report.procedures());
    assertTrue(report.refusal().orElseThrow().contains(report.blockers().getFirst().remedy()));
  }

  private static void assertServiceBlocked(String code, Consumer<ServiceSpec.Builder> change) {
    assertBlocked(code, swarm -> swarm.service(with(replicated("web", 1), change)));
  }

  private static void assertWarned(String code, Consumer<DockerSwarmFixture> change) {
    DockerSwarmFixture swarm = new DockerSwarmFixture();
    change.accept(swarm);
    assertEquals(List.of(code), codes(swarm.report().warnings()));
    assertTrue(swarm.report().isSupported());
  }

  @Test
  void unusableClusterBlocks() {
    assertBlocked("fips", swarm -> swarm.cluster.setFips(true));
    assertBlocked("external-ca", swarm -> swarm.cluster.getRootCaBuilder().clearCaKey());
    assertBlocked(
        "root-rotation", swarm -> swarm.cluster.getRootCaBuilder().getRootRotationBuilder());
    assertBlocked(
        "root-ca",
        swarm -> swarm.cluster.getRootCaBuilder().setCaKey(ByteString.copyFromUtf8("damaged")));
    assertBlocked("network-keys", swarm -> swarm.cluster.removeNetworkBootstrapKeys(0));
    assertBlocked("not-a-manager", swarm -> swarm.members.clear());
    assertBlocked("not-a-manager", swarm -> swarm.nodes.clear());
    assertBlocked("cluster-volume", swarm -> swarm.volumes.add(Volume.getDefaultInstance()));
    assertBlocked(
        "custom-resources", swarm -> swarm.extensions.add(Extension.getDefaultInstance()));
  }

  @Test
  void unsupportedServiceBlocks() {
    assertServiceBlocked(
        "plugin-service", s -> s.getTaskBuilder().getGenericBuilder().setKind("plugin"));
    assertServiceBlocked(
        "cluster-volume",
        s ->
            s.getTaskBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(Mount.Type.CLUSTER));
    assertServiceBlocked(
        "named-generic-resource",
        s ->
            s.getTaskBuilder()
                .getResourcesBuilder()
                .getReservationsBuilder()
                .addGenericBuilder()
                .getNamedResourceSpecBuilder());
    assertServiceBlocked(
        "invalid-constraint",
        s -> s.getTaskBuilder().getPlacementBuilder().addConstraints("node.label.a==b"));
    assertServiceBlocked(
        "too-large", s -> s.getTaskBuilder().getContainerBuilder().addEnv("x".repeat(600_000)));
    assertBlocked(
        "unallocated-service",
        swarm -> swarm.service(meshPort(replicated("web", 1), 0)).clearEndpoint());
  }

  @Test
  void settingOfANewerEngineBlocks() {
    UnknownFieldSet unknown =
        UnknownFieldSet.newBuilder()
            .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();
    assertServiceBlocked(
        "unknown-field", s -> s.getTaskBuilder().getContainerBuilder().setUnknownFields(unknown));
    assertServiceBlocked(
        "unknown-field",
        s -> s.getTaskBuilder().getContainerBuilder().addMountsBuilder().setTypeValue(99));
    assertBlocked("unknown-field", swarm -> swarm.cluster.setUnknownFields(unknown));
  }

  @Test
  void unsupportedNetworkOrSecretBlocks() {
    assertBlocked(
        "network-driver", swarm -> swarm.overlay("net").getDriverStateBuilder().setName("weave"));
    assertBlocked(
        "ipam-driver",
        swarm -> swarm.overlay("net").getIpamBuilder().getDriverBuilder().setName("infoblox"));
    assertBlocked("unallocated-network", swarm -> swarm.overlay("net").clearDriverState());
  }

  @Test
  void secretWithADriverIsAdoptedWithAWarning() {
    Secret.Builder secret = Secret.newBuilder().setId("s");
    secret.getSpecBuilder().getDriverBuilder().setName("vault");
    assertWarned("secret-driver", swarm -> swarm.secrets.add(secret.build()));
  }

  @Test
  void nodeConditionsAreWarnings() {
    assertWarned(
        "node-down", swarm -> swarm.worker("w").getStatusBuilder().setState(NodeStatus.State.DOWN));
    assertWarned("stale-manager", swarm -> swarm.worker("w").setRole(NodeRole.MANAGER));
    assertWarned(
        "older-engine",
        swarm ->
            swarm
                .manager("m2")
                .getDescriptionBuilder()
                .getEngineBuilder()
                .setEngineVersion("29.1"));
    assertWarned(
        "swarm-setting",
        swarm ->
            swarm
                .cluster
                .getSpecBuilder()
                .getOrchestrationBuilder()
                .setTaskHistoryRetentionLimit(5000));
    assertWarned(
        "no-active-manager",
        swarm -> {
          swarm.node(SELF).getSpecBuilder().setAvailability(Availability.DRAIN);
          swarm.service(constraint(replicated("web", 1), "node.role==manager"));
        });
    assertWarned("standalone-containers", swarm -> swarm.attach("abc", SELF, "ingress"));
  }

  @Test
  void serviceConditionsAreWarnings() {
    ServiceSpec web = replicated("web", 1);
    assertWarned(
        "update-in-progress",
        swarm -> swarm.service(web).getUpdateStatusBuilder().setState(UpdateState.UPDATING));
    assertWarned(
        "update-paused",
        swarm -> swarm.service(web).getUpdateStatusBuilder().setState(UpdateState.PAUSED));
    assertWarned("swarm-labels", swarm -> swarm.service(label(web, "dev.swarm.system", "true")));
    assertWarned("waits-for-data", swarm -> swarm.service(ServiceSpecFixtures.bind(web, "/srv")));
    DockerSwarmFixture startsFirst = new DockerSwarmFixture();
    startsFirst.service(
        with(
            ServiceSpecFixtures.bind(web, "/srv"),
            s -> s.getUpdateBuilder().setOrder(UpdateOrder.START_FIRST)));
    assertEquals(List.of("service-spec", "waits-for-data"), codes(startsFirst.report().warnings()));
    assertWarned(
        "update-rejected",
        swarm -> swarm.service(with(job("job", 1, 1), s -> s.getRollbackBuilder())));
    assertWarned(
        "tasks-start",
        swarm ->
            swarm.ended(
                swarm.service(restart(web, RestartCondition.NONE, Duration.ZERO)),
                1,
                SELF,
                TaskState.SHUTDOWN));
    assertWarned(
        "socket-directory", swarm -> swarm.running(swarm.service(bind(web, "/var/run")), 1, SELF));
    assertWarned(
        "encrypted-network",
        swarm -> {
          swarm
              .overlay("net")
              .getSpecBuilder()
              .getDriverConfigBuilder()
              .putOptions("encrypted", "");
          swarm.running(swarm.service(network(web, "net")), 1, SELF);
        });
  }

  @Test
  void readOnlySocketLabelThatDockerIgnoredIsAWarning() {
    swarm.service(label(replicated("proxy", 1), "dev.swarm.socket", "read-only"));

    assertEquals(List.of("swarm-labels", "socket-label"), codes(swarm.report().warnings()));
  }

  @Test
  void localTaskThatTheDaemonWouldRefuseOrMoveIsAWarning() {
    ServiceSpec spec = label(volume(replicated("db", 1), "data"), "dev.swarm.privileged", "true");
    swarm.running(swarm.service(spec), 1, SELF);
    var allowing =
        new AdoptionFacts("/d", true, true, true, Set.of(Privilege.PRIVILEGED), List.of());
    var withoutEngine = new AdoptionFacts("/d", true, true, false, Set.of(), List.of());

    assertEquals(
        List.of("swarm-labels", "service-spec", "waits-for-data", "privilege"),
        codes(swarm.report().warnings()));
    assertEquals(
        List.of("swarm-labels", "service-spec", "waits-for-data"),
        codes(swarm.report(allowing).warnings()));
    assertEquals(
        List.of("swarm-labels", "service-spec", "waits-for-data", "volume-left-behind"),
        codes(swarm.report(withoutEngine).warnings()));
  }

  @Test
  void restartsListLocalEvictedAndOutdatedTasksWithTheirReasons() {
    swarm.manager("m2");
    swarm.worker("w1");
    swarm.running(swarm.service(job("job", 1, 1)), 0, SELF);
    swarm.running(swarm.service(constraint(replicated("proxy", 1), "node.role!=worker")), 1, "m2");
    swarm.running(swarm.service(replicated("quiet", 1)), 1, "w1");
    var web = swarm.service(replicated("web", 2));
    swarm.running(web, 1, "w1");
    swarm.running(web, 2, "w1");
    swarm.update(web, image(web.getSpec(), "two"));
    web.getUpdateStatusBuilder().setState(UpdateState.UPDATING);

    AdoptionReport report = swarm.report();

    assertEquals(
        List.of(
            "job.0 m1: Docker Engine stops; the unfinished job task runs again on the same node",
            "proxy.1 m2: once the node is demoted, it no longer meets the constraint"
                + " node.role!=worker",
            "web.1 w1: the service's update or rollback continues",
            "web.2 w1: the service's update or rollback continues"),
        report.restarts().stream()
            .map(one -> one.task() + " " + one.node() + ": " + one.reason())
            .toList());
    assertEquals(new Imported(3, 4, 5, 5, 1, 0, 0), report.imported());
  }

  @Test
  void servicesThatDependOnAManagerAreListedWithCommands() {
    swarm.manager("m2");
    swarm.worker("w1");
    ServiceSpec traefik =
        constraint(bind(replicated("traefik", 1), SOCKET), "node.role == manager");
    swarm.running(swarm.service(traefik), 1, "m2");
    swarm.running(swarm.service(bind(replicated("portainer", 1), SOCKET)), 1, "m2");
    swarm.running(swarm.service(bind(replicated("on-worker", 1), SOCKET)), 1, "w1");
    swarm.running(swarm.service(replicated("plain", 1)), 1, "m2");

    List<AffectedService> affected = swarm.report().affected();

    assertEquals(
        List.of("traefik true true", "portainer false true"),
        affected.stream()
            .map(one -> one.service() + " " + one.evicted() + " " + one.cutOff())
            .toList());
    assertEquals(
        List.of(
            "m1$ docker node update --label-add former-manager=true m2",
            "m1$ docker node update --label-add former-manager=true m1",
            "m1$ docker service update --constraint-rm 'node.role == manager' --constraint-add"
                + " node.labels.former-manager==true traefik",
            "the new manager$ swarm service update --constraint-rm node.labels.former-manager==true"
                + " --constraint-add 'node.role == manager' traefik"),
        commands(affected.getFirst().steps()));
  }

  @Test
  void afterTheSuggestedConstraintChangeNoTaskIsEvicted() {
    swarm
        .manager("m2")
        .getSpecBuilder()
        .getAnnotationsBuilder()
        .putLabels("former-manager", "true");
    ServiceSpec spec = bind(replicated("proxy", 1), SOCKET);
    var proxy = swarm.service(constraint(spec, "node.role==manager"));
    swarm.running(proxy, 1, "m2");
    swarm.update(proxy, constraint(spec, "node.labels.former-manager==true"));

    assertEquals(List.of(), swarm.report().affected());
    assertEquals(List.of(), swarm.report().restarts());
  }

  @Test
  void severalManagersGetBothProceduresAndCannotBeAdoptedYet() {
    swarm.manager("m2");
    swarm.manager("m3");

    AdoptionReport report = swarm.report();

    assertTrue(report.isSupported());
    assertFalse(report.isReady());
    assertTrue(report.refusal().orElseThrow().contains("demote m2, m3"));
    assertEquals(
        List.of(
            "m1$ docker node demote m2",
            "m1$ docker node demote m3",
            "m1$ swarm adopt --check",
            "m1$ swarm adopt --restart-docker"),
        commands(report.procedures().getFirst().steps()).subList(0, 4));
    assertFalse(report.procedures().toString().contains("systemctl stop"));
    List<String> spare = commands(report.procedures().getLast().steps());
    assertEquals(
        List.of(
            "m1$ docker swarm join-token --quiet manager",
            "the spare machine$ docker swarm join --availability drain --token TOKEN 10.1.0.1:2377",
            "the spare machine$ docker node demote m2",
            "the spare machine$ docker node demote m3",
            "the spare machine$ docker node demote m1"),
        spare.subList(0, 5));
    assertEquals(
        List.of(
            "the spare machine$ swarm node promote m2", "the spare machine$ swarm node promote m3"),
        spare.stream().filter(command -> command.contains("promote")).toList());
  }

  @Test
  void afterTheDemotionsTheStepsPromoteFormerManagersAndRestoreConstraints() {
    swarm.worker("a");
    swarm.worker("b");
    swarm.worker("m2").getSpecBuilder().getAnnotationsBuilder().putLabels("former-manager", "true");
    swarm.service(constraint(replicated("proxy", 1), "node.labels.former-manager==true"));

    List<String> commands = commands(swarm.report(STOPPED).procedures().getFirst().steps());

    assertEquals(
        List.of("m1$ swarm node promote m2", "m1$ swarm node promote a"),
        commands.stream().filter(command -> command.contains("promote")).toList());
    assertEquals(
        "m1$ swarm service update --constraint-rm node.labels.former-manager==true"
            + " --constraint-add node.role==manager proxy",
        commands.getLast());
  }

  @Test
  void singleNodeIsOfferedASpareMachineOnlyWhileItRunsTasks() {
    assertEquals(1, swarm.report().procedures().size());
    swarm.running(swarm.service(bind(replicated("web", 1), SOCKET)), 1, SELF);
    assertEquals(
        List.of("in-place", "spare-machine"),
        swarm.report().procedures().stream().map(Procedure::id).toList());

    AdoptionReport stopped = swarm.report(STOPPED);

    assertEquals(Optional.empty(), stopped.refusal());
    assertEquals(List.of(), stopped.affected());
    assertEquals(1, stopped.procedures().size());
    assertEquals(
        "m1$ swarm adopt --detach", commands(stopped.procedures().getFirst().steps()).getFirst());
  }

  @Test
  void singleNodeThatUsesASpareMachineIsPromotedAgain() {
    swarm.running(swarm.service(constraint(replicated("proxy", 1), "node.role==manager")), 1, SELF);
    List<Procedure> procedures = swarm.report().procedures();

    assertFalse(procedures.getFirst().toString().contains("promote"));
    assertTrue(
        commands(procedures.getLast().steps())
            .contains("the spare machine$ swarm node promote m1"));
    assertTrue(procedures.getLast().toString().contains("Two managers tolerate no failure"));
  }

  @Test
  void spareMachineIsNotOfferedAnotherSpareMachine() {
    swarm.manager("m2");
    swarm.node(SELF).getSpecBuilder().setAvailability(Availability.DRAIN);

    assertEquals(
        List.of("in-place"), swarm.report().procedures().stream().map(Procedure::id).toList());
  }

  @Test
  void drainedManagerPromotesTheOnlyOtherNode() {
    swarm.worker("old");
    assertFalse(swarm.report().procedures().toString().contains("promote"));

    swarm.node(SELF).getSpecBuilder().setAvailability(Availability.DRAIN);

    assertTrue(
        commands(swarm.report().procedures().getFirst().steps())
            .contains("m1$ swarm node promote old"));
  }

  @Test
  void constraintChangeWarnsOfOtherCredentialsAndOfAPausedUpdate() {
    var proxy = swarm.service(constraint(replicated("proxy", 1), "node.role==manager"));
    swarm.running(proxy, 1, SELF);
    assertTrue(swarm.report().affected().toString().contains("The tasks keep running"));

    swarm.update(
        proxy,
        with(
            proxy.getSpec(),
            s ->
                s.getTaskBuilder()
                    .getContainerBuilder()
                    .getPullOptionsBuilder()
                    .setRegistryAuth("new")));
    assertTrue(swarm.report().affected().toString().contains("restart once"));

    proxy.getUpdateStatusBuilder().setState(UpdateState.PAUSED);
    assertTrue(
        swarm.report().affected().toString().contains("correct the service or roll it back"));
  }

  @Test
  void outdatedGlobalTaskOnAPausedNodeIsNotRestarted() {
    swarm.worker("w1").getSpecBuilder().setAvailability(Availability.PAUSE);
    var agent = swarm.service(global("agent"));
    String id = swarm.running(agent, 0, "w1").getId();
    swarm.update(agent, image(agent.getSpec(), "two"));

    assertEquals(List.of(), swarm.report().restarts());
    assertTrue(
        swarm.adopt().tasks().stream()
            .anyMatch(task -> task.id().value().equals(id) && task.isRunnable()));
  }

  @Test
  void usersTextIsQuotedInCommandsAndEscapedInTexts() {
    swarm.manager("m2").getDescriptionBuilder().setHostname("$(reboot)\033[2J");
    swarm.manager("m3").getDescriptionBuilder().setHostname(SELF);
    swarm.manager("m4").getDescriptionBuilder().setHostname("--force");

    AdoptionReport report =
        swarm.report(new AdoptionFacts("/it's here", false, true, true, Set.of(), List.of()));

    assertEquals(
        List.of(
            "m1$ docker node demote id-m2",
            "m1$ docker node demote id-m4",
            "m1$ docker node demote id-m3",
            "m1$ swarm adopt --check --from '/it'\\''s here'"),
        commands(report.procedures().getFirst().steps()).subList(0, 4));
    assertFalse(report.toString().contains("\033"));
    assertFalse(report.refusal().orElseThrow().contains("\033"));
    assertEquals("$'a\\x0a\\x27\\x5c$b'", ShellWords.quote("a\n'\\$b"));
    assertEquals("''", ShellWords.quote(""));
  }

  @Test
  void reportContainsNoCredentials() {
    swarm.manager("m2");
    String text = swarm.report().toString();

    assertFalse(text.contains("SWMTKN"));
    assertFalse(text.contains("PRIVATE KEY"));
  }
}
