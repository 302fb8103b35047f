package dev.swarm.core.auth.permission;

import static dev.swarm.core.auth.permission.DeployerFixture.*;
import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.swarm.core.auth.Grant;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.control.network.NetworkControl;
import dev.swarm.core.control.revision.DataVersionControl;
import dev.swarm.core.control.revision.StackRevisionControl;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.ServiceNames;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.VolumeBackupLabel;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.ProjectDirectory;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RotateDataRequest;
import dev.swarm.v1.StackRevision;
import dev.swarm.v1.UpdateProjectRequest;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.WhatIfRequest;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.CreateNetworkRequest;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.CreateSecretResponse;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.RemoveNetworkRequest;
import docker.swarmkit.v1.RemoveSecretRequest;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.SecretSpec;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.SubscribeLogsMessage;
import docker.swarmkit.v1.SubscribeLogsRequest;
import docker.swarmkit.v1.UpdateSecretRequest;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeployerRulesTest {
  private static final Consumer<ServiceSpec.Builder> PLAIN = DeployerRulesTest::unchanged;
  private static final Consumer<ServiceSpec.Builder> BIND = mounting(Mount.Type.BIND, "/");

  private final DeployerFixture shop = new DeployerFixture();

  private static void unchanged(ServiceSpec.Builder spec) {}

  private static ContainerSpec.Builder container(ServiceSpec.Builder spec) {
    return spec.getTaskBuilder().getContainerBuilder();
  }

  static Consumer<ServiceSpec.Builder> volume(String name) {
    return mounting(Mount.Type.VOLUME, name);
  }

  private static Consumer<ServiceSpec.Builder> mounting(Mount.Type type, String source) {
    return spec -> mount(spec, type, source);
  }

  static Consumer<ServiceSpec.Builder> secret(String id, String name) {
    return spec ->
        container(spec)
            .addSecretsBuilder()
            .setSecretId(id)
            .setSecretName(name)
            .getFileBuilder()
            .setName("key")
            .setUid("0")
            .setGid("0");
  }

  static Consumer<ServiceSpec.Builder> network(String target, String... aliases) {
    return spec ->
        spec.getTaskBuilder()
            .addNetworksBuilder()
            .setTarget(target)
            .addAllAliases(List.of(aliases));
  }

  private Decision<?> remove(String service) {
    return ServiceControl.remove(
        RemoveServiceRequest.newBuilder()
            .setServiceId(shop.api.service(service).id().value())
            .build());
  }

  private <Q extends Message> Q admit(Q request) throws RejectedException {
    return DEPLOYER.admit(Role.DEPLOYER, request, shop.api.snapshot);
  }

  @Test
  void deployerPullsForItsOwnProjectButSetsNoDirectory() throws RejectedException {
    UpdateProjectRequest pull =
        UpdateProjectRequest.newBuilder().setStack("shop").addPulledTags("db:15").build();
    shop.allowed(ProjectControl.update(admit(pull)));

    DeployerFixture.deniedCheck("bank", () -> admit(pull.toBuilder().setStack("bank").build()));
    DeployerFixture.deniedCheck(
        "directory",
        () -> admit(pull.toBuilder().setDirectory(ProjectDirectory.getDefaultInstance()).build()));
  }

  @Test
  void theStackLabelCannotBeOmittedForgedOrChanged() {
    shop.api.create(service("bank", "bank_web", PLAIN));
    shop.denied(StackLabel.KEY, create(service("", "shop_web", PLAIN)));
    shop.denied(StackLabel.KEY, create(service("bank", "bank_api", PLAIN)));
    shop.denied("begin with shop_", create(service("shop", "bank_api", PLAIN)));
    shop.denied(
        "bank_web",
        shop.update("bank_web", spec -> spec.setAnnotations(named("bank_web", "shop"))));
    shop.denied("bank_web", remove("bank_web"));
    shop.allowed(create(web(PLAIN)));
    shop.denied(
        "change the label",
        shop.update("shop_web", spec -> spec.setAnnotations(named("shop_web", "bank"))));
    shop.denied(
        "container.labels",
        shop.update("shop_web", spec -> container(spec).putLabels(StackLabel.KEY, "bank")));
    shop.allowed(remove("shop_web"));
  }

  @Test
  void aPatternForAllStacksExcludesServicesWithoutAStack() {
    var all = Permissions.of(new Principal("ci", Role.DEPLOYER, List.of("*"), List.of()));
    shop.api.create(service("", "proxy", PLAIN));
    shop.api.reject(all.guard(remove("proxy")));
    shop.api.accept(all.guard(create(service("bank", "bank_web", PLAIN))));
  }

  @Test
  void aKindOfChangeWithoutARuleIsDenied() {
    shop.denied(
        "this change",
        (Decision<Boolean>)
            (snapshot, context) ->
                Verdict.accept(List.of(new Change.RemoveNode(new NodeId("n"))), _ -> true));
    deniedCheck("WhatIfRequest", () -> admit(WhatIfRequest.getDefaultInstance()));
  }

  @ParameterizedTest
  @CsvSource({
    "dev.swarm.privileged,true",
    "dev.swarm.devices,/dev/sda",
    "dev.swarm.gpus,all",
    "dev.swarm.system,false",
    "dev.swarm.security-opt,seccomp=unconfined",
    "dev.swarm.later,x",
    "dev.swarm.conflicts,*",
    "dev.swarm.conflicts,bank_web",
    "dev.swarm.with,bank_web"
  })
  void labelsThatGivePrivilegesOrAffectOtherStacksAreDenied(String label, String value) {
    shop.api.create(service("bank", "bank_web", PLAIN));
    shop.denied(label, create(web(spec -> spec.getAnnotationsBuilder().putLabels(label, value))));
  }

  @Test
  void aServiceMayBeHardenedAndPlacedBesideItsOwnStack() {
    shop.allowed(create(service("shop", "shop_db", PLAIN)));
    shop.allowed(
        create(
            web(spec -> {
              spec.getAnnotationsBuilder()
                  .putLabels("dev.swarm.with", "db")
                  .putLabels("dev.swarm.keep-anonymous-volumes", "false")
                  .putLabels("dev.swarm.security-opt", "no-new-privileges:true");
              container(spec).addCapabilityDrop("ALL").addCapabilityAdd("CAP_NET_BIND_SERVICE");
              spec.getTaskBuilder()
                  .getLogDriverBuilder()
                  .setName("json-file")
                  .putOptions("max-size", "1m");
            })));
  }

  @ParameterizedTest
  @ValueSource(ints = {22, 443, 2376, 2377, 4789, 7946})
  void reservedPortsAreDeniedUnlessAnAdministratorPublishedThem(int port) {
    ServiceSpec web =
        web(spec ->
            spec.getEndpointBuilder().addPortsBuilder().setTargetPort(80).setPublishedPort(port));
    shop.denied("published_port", create(web));
    shop.api.create(web);
    shop.allowed(shop.update("shop_web", spec -> container(spec).setImage("nginx:2")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "data",
        "bank_data",
        "shop_eu_data",
        "shop_{{.Node.Hostname}}",
        "{{.Node.Hostname}}",
        "shop_x{{print \"/..\"}}"
      })
  void aVolumeThatAnotherStackCouldUseIsDenied(String name) {
    shop.team("shop_eu");
    shop.denied("mounts.source", create(web(volume(name))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"shop_data", "shop_db_data", "shop_data-{{.Task.Slot}}", "{{.Service.Name}}-data"})
  void aVolumeOfTheStackStaysAllowedWhenAnAdministratorMountsItToo(String name) {
    shop.api.create(service("", "backup", volume("shop_data")));
    shop.allowed(create(web(volume(name))));
    shop.allowed(shop.update("shop_web", spec -> container(spec).setImage("nginx:2")));
  }

  @Test
  void aNameOfALongerStackIsDenied() {
    shop.team("shop_eu");
    shop.denied("stack shop_EU", create(service("shop", "shop_EU_web", PLAIN)));
    shop.denied("stack shop_eu", create(service("shop", "shop_eu_web", PLAIN)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "shop_admin_root",
        "{{ .Service.Name }}_root",
        "{{index .Service.Labels \"com.docker.stack.namespace\"}}_admin_root"
      })
  void aVolumeThatAnAdministratorBoundToAHostPathStaysOutOfReach(String name) {
    shop.api.create(
        service(
            "shop",
            "shop_admin",
            spec ->
                mount(spec, Mount.Type.VOLUME, name)
                    .getVolumeOptionsBuilder()
                    .getDriverConfigBuilder()
                    .putOptions("o", "bind")
                    .putOptions("device", "/")));
    shop.denied("driver or options", create(web(volume("shop_admin_root"))));
    shop.denied("driver_config", remove("shop_admin"));
    shop.denied("driver_config", shop.update("shop_admin", spec -> container(spec).clearMounts()));
  }

  @Test
  void aSecretIsJudgedByItsLabelNotItsName() {
    String foreign = shop.secret("shop_key", "bank");
    shop.denied("container.secrets", create(web(secret(foreign, "shop_key"))));
    shop.denied(
        "secret shop_key",
        SecretControl.remove(RemoveSecretRequest.newBuilder().setSecretId(foreign).build()));
    shop.allowed(create(web(secret(shop.secret("tls", "shop"), "tls"))));
  }

  @Test
  void aSecretDriverNeedsAGrant() {
    Decision<?> create = createWithDriver();
    shop.denied("--setting-add secrets.driver=vault", create);
    Permissions otherDriver =
        shop.user(
            "other",
            Map.of(Grant.STACK, List.of("shop"), Grant.SETTING, List.of("secrets.driver=kms")));
    assertEquals(
        Rejection.Kind.PERMISSION_DENIED, shop.api.reject(otherDriver.guard(create)).kind());

    Permissions granted =
        shop.user(
            "granted",
            Map.of(Grant.STACK, List.of("shop"), Grant.SETTING, List.of("secrets.driver=vault")));
    String id = shop.api.accept(granted.guard(createWithDriver())).getSecret().getId();
    shop.api.accept(granted.guard(create(web(secret(id, "shop_key")))));
  }

  @Test
  void anAdministratorsSecretWithADriverNeedsAGrantEvenInTheDeployersStack() {
    String id = shop.api.accept(createWithDriver()).getSecret().getId();
    Decision<?> use = create(web(secret(id, "shop_key")));
    shop.denied("secrets.driver=vault", use);

    Permissions granted =
        shop.user(
            "granted", Map.of(Grant.STACK, List.of("shop"), Grant.SECRET, List.of("shop_key")));
    shop.api.accept(granted.guard(use));
    UpdateSecretRequest.Builder relabel = UpdateSecretRequest.newBuilder().setSecretId(id);
    relabel
        .getSecretVersionBuilder()
        .setIndex(shop.api.snapshot.secrets().find(id).orElseThrow().meta().version());
    relabel
        .getSpecBuilder()
        .setAnnotations(named("shop_key", "shop").toBuilder().putLabels("path", "bank"));
    assertEquals(
        Rejection.Kind.PERMISSION_DENIED,
        shop.api.reject(granted.guard(SecretControl.update(relabel.build()))).kind());
  }

  private static Decision<CreateSecretResponse> createWithDriver() {
    SecretSpec.Builder spec = SecretSpec.newBuilder().setAnnotations(named("shop_key", "shop"));
    spec.getDriverBuilder().setName("vault");
    return SecretControl.create(CreateSecretRequest.newBuilder().setSpec(spec).build());
  }

  @Test
  void aGuessOfAnotherStacksValueGetsNoAnswer() {
    shop.secret("bank_key", "bank");
    shop.api.create(service("bank", "bank_web", PLAIN));
    ApplyDataRequest.Builder guess = ApplyDataRequest.newBuilder().setDryRun(true);
    guess.getSecretBuilder().setAnnotations(named("bank_key", "shop"));
    deniedCheck("bank_key", () -> admit(guess.build()));
    deniedCheck("bank_key", () -> admit(rotation("bank_key")));
    deniedCheck("bank_web", () -> admit(shop.api.updateRequest("bank_web", PLAIN)));
    var whatIf = WhatIfRequest.newBuilder().addServices(service("shop", "bank_web", PLAIN)).build();
    deniedCheck("bank_web", () -> DEPLOYER.admit(Role.VIEWER, whatIf, shop.api.snapshot));
  }

  private static RotateDataRequest rotation(String name) {
    return RotateDataRequest.newBuilder()
        .setKind(DataKind.DATA_KIND_SECRET)
        .setName(name)
        .setData(ByteString.copyFromUtf8("new"))
        .build();
  }

  @Test
  void aRotationMustNotChangeAPrivilegedOrForeignService() {
    shop.api.create(web(secret(shop.secret("tls", "shop"), "tls")));
    shop.allowed(DataVersionControl.rotate(rotation("tls")));
    shop.api.create(
        service(
            "shop", "shop_admin", BIND.andThen(secret(shop.secret("shop_a", "shop"), "shop_a"))));
    shop.denied("mounts.type", DataVersionControl.rotate(rotation("shop_a")));
    shop.api.create(service("bank", "bank_web", secret(shop.secret("shop_b", "shop"), "shop_b")));
    shop.denied("bank_web", DataVersionControl.rotate(rotation("shop_b")));
  }

  @Test
  void onlyOwnAndGrantedNetworksAreAllowed() {
    String bank = shop.network("bank_net", "bank");
    shop.network("proxy", "");
    shop.team("bank");
    for (String target : List.of(bank, "BANK_NET", "host")) {
      shop.denied("task.networks", create(web(network(target))));
    }
    shop.denied("aliases", create(web(network("proxy", "db"))));
    String tooLong = "x".repeat(60);
    shop.allowed(
        create(service("shop", ServiceNames.fullName("shop", tooLong), network("proxy", tooLong))));
    shop.denied(
        "aliases",
        create(
            service(
                "shop", ServiceNames.fullName("shop", "bank.com"), network("proxy", "bank.com"))));
    shop.denied("aliases", create(service("shop", "shop_bank_db", network("proxy", "bank_db"))));
    shop.denied(
        "hostname",
        create(
            web(network("proxy").andThen(spec -> container(spec).setHostname("api.example.com")))));
    shop.allowed(
        create(
            web(network("proxy", "web").andThen(network(shop.network("shop_net", "shop"), "db")))));
    shop.denied(
        "bank_net",
        NetworkControl.remove(RemoveNetworkRequest.newBuilder().setName("bank_net").build()));
  }

  private static Decision<?> createNetwork(Consumer<NetworkSpec.Builder> edit) {
    CreateNetworkRequest.Builder request = CreateNetworkRequest.newBuilder();
    edit.accept(request.getSpecBuilder().setAnnotations(named("shop_net", "shop")));
    return NetworkControl.create(request.build());
  }

  @Test
  void aNetworkMustBeAPlainOverlay() {
    shop.denied(
        "driver_config.name", createNetwork(it -> it.getDriverConfigBuilder().setName("macvlan")));
    shop.denied(
        "driver_config.options",
        createNetwork(it -> it.getDriverConfigBuilder().putOptions(Network.VXLAN_IDS, "5000")));
    shop.denied(
        "ipam.configs",
        createNetwork(it -> it.getIpamBuilder().addConfigsBuilder().setSubnet("10.9.0.0/16")));
    shop.denied("set network", createNetwork(it -> it.setNetwork("host-config")));
    shop.allowed(
        createNetwork(it ->
            it.setInternal(true)
                .getDriverConfigBuilder()
                .setName("overlay")
                .putOptions("encrypted", "")));
    shop.allowed(
        NetworkControl.remove(RemoveNetworkRequest.newBuilder().setName("shop_net").build()));
  }

  @Test
  void aPrivilegedServiceCanBeScaledButNotChangedOrRestored() {
    shop.api.create(web(BIND));
    shop.api.accept(
        StackRevisionControl.record(
            RecordRevisionRequest.newBuilder()
                .setStack("shop")
                .setCause(StackRevision.Cause.DEPLOY)
                .build()));
    shop.allowed(shop.update("shop_web", spec -> spec.getReplicatedBuilder().setReplicas(3)));
    shop.denied("volumes=/ ", shop.update("shop_web", spec -> container(spec).setImage("other")));
    shop.allowed(shop.update("shop_web", spec -> container(spec).clearMounts()));
    shop.denied(
        "mounts.type",
        ServiceControl.update(
            shop.api.updateRequest("shop_web", PLAIN).toBuilder()
                .setRollback(UpdateServiceRequest.Rollback.PREVIOUS)
                .build()));
    shop.denied(
        "mounts.type",
        StackRevisionControl.rollBack(
            RollBackStackRequest.newBuilder().setStack("shop").setNumber(1).build()));
  }

  private Task task(int slot) {
    TaskId id = shop.api.task("shop_web", slot, new NodeId("n"), TaskState.RUNNING);
    return shop.api.snapshot.tasks().find(id).orElseThrow();
  }

  @Test
  void execAndLogsDependOnTheSpecWithWhichATaskStarted() throws RejectedException {
    shop.api.create(web(BIND));
    Task privileged = task(1);
    SubscribeLogsRequest.Builder logs = SubscribeLogsRequest.newBuilder();
    logs.getSelectorBuilder().addServiceIds(privileged.serviceId().value());
    deniedCheck("mounts.type", () -> admit(logs.build()));

    shop.allowed(shop.update("shop_web", spec -> container(spec).clearMounts()));
    Task plain = task(2);
    var _ = admit(logs.build());
    DEPLOYER.requireInside(plain, shop.api.snapshot);
    deniedCheck("mounts.type", () -> DEPLOYER.requireInside(privileged, shop.api.snapshot));
    SubscribeLogsMessage.Builder lines = SubscribeLogsMessage.newBuilder();
    lines.addMessagesBuilder().getContextBuilder().setTaskId(plain.id().value());
    SubscribeLogsMessage readable = lines.build();
    lines.addMessagesBuilder().getContextBuilder().setTaskId(privileged.id().value());
    assertEquals(
        readable, new ResponseFilter(CI, shop.api.snapshot).apply(Role.DEPLOYER, lines.build()));

    logs.getSelectorBuilder().addNodeIds("n");
    deniedCheck("node's logs", () -> admit(logs.build()));
    shop.api.accept(
        shop.update("shop_web", spec -> spec.setAnnotations(named("shop_web", "bank"))));
    deniedCheck("shop_web", () -> DEPLOYER.requireInside(plain, shop.api.snapshot));
  }

  @Test
  void deployerCannotChooseThePreviousSpec() {
    shop.api.create(web(PLAIN));
    var request = shop.api.updateRequest("shop_web", PLAIN).toBuilder().setPreviousSpec(web(BIND));
    deniedCheck("previous spec", () -> admit(request.build()));
  }

  private String credentialsAfter(Consumer<ContainerSpec.Builder> edit) throws RejectedException {
    var request = shop.api.updateRequest("shop_web", spec -> edit.accept(container(spec)));
    return admit(request).getSpec().getTask().getContainer().getPullOptions().getRegistryAuth();
  }

  @Test
  void storedCredentialsNeverGoToAnotherRegistry() throws RejectedException {
    shop.api.create(
        web(spec ->
            container(spec)
                .setImage("a.example/web:1")
                .getPullOptionsBuilder()
                .setRegistryAuth("stored")));
    assertEquals(
        "stored", credentialsAfter(it -> it.clearPullOptions().setImage("a.example/web:2")));
    assertEquals("", credentialsAfter(it -> it.setImage("b.example/web")));
    assertEquals("own", credentialsAfter(it -> it.getPullOptionsBuilder().setRegistryAuth("own")));
    shop.denied(
        "credentials", shop.update("shop_web", spec -> container(spec).setImage("b.example/web")));
  }

  @Test
  void anAdministratorsServiceWithTheShortNameLocksNoDeployerOut() {
    shop.network("proxy", "");
    shop.api.create(service("", "web", network("proxy")));
    shop.allowed(create(web(network("proxy", "web"))));
  }

  @Test
  void anAdministratorsLongerStackKeepsTheDataThatItUses() {
    var key = secret(shop.secret("shop_eu_key", ""), "shop_eu_key");
    shop.api.create(service("shop_eu", "shop_eu_db", volume("shop_eu_data").andThen(key)));
    shop.denied("stack shop_eu", create(web(volume("shop_eu_data"))));
    shop.denied("secrets=shop_eu_key", create(web(key)));
    shop.allowed(create(web(volume("shop_eu_cache"))));
  }

  @Test
  void aPatternForAllStacksReservesNoName() {
    Permissions all = shop.team("*");
    shop.api.create(service("", "vault", volume("vault_data")));
    shop.api.reject(all.guard(create(service("vault", "vault_x", volume("vault_data")))));
    shop.api.reject(all.guard(create(web(secret(shop.secret("root_key", ""), "root_key")))));
    shop.allowed(create(web(volume("shop_db_data"))));
  }

  private void assertNeedsGrant(Grant kind, String name, Consumer<ServiceSpec.Builder> use) {
    shop.denied(
        "'swarm user update ci --%s-add %s'".formatted(kind.noun(), name), create(web(use)));
    Permissions granted =
        shop.user("ci", Map.of(Grant.STACK, List.of("shop"), kind, List.of(name)));
    shop.api.reject(
        granted.guard(
            create(
                web(use.andThen(spec -> container(spec).addUlimitsBuilder().setName("rtprio"))))));
    shop.api.accept(granted.guard(create(web(use))));
    shop.allowed(remove("shop_web"));
  }

  @Test
  void aDenialNamesTheGrantThatAllowsExactlyThatUse() {
    assertNeedsGrant(Grant.SECRET, "tls", secret(shop.secret("tls", ""), "tls"));
    String motd = shop.config("motd", "bank");
    assertNeedsGrant(
        Grant.CONFIG,
        "motd",
        spec ->
            container(spec)
                .addConfigsBuilder()
                .setConfigId(motd)
                .setConfigName("motd")
                .getFileBuilder()
                .setName("motd")
                .setUid("0")
                .setGid("0"));
    assertNeedsGrant(Grant.VOLUME, "media", volume("media"));
    assertNeedsGrant(
        Grant.SETTING,
        "ulimits=memlock",
        spec -> container(spec).addUlimitsBuilder().setName("memlock"));
    assertNeedsGrant(
        Grant.SETTING,
        "cap_add=IPC_LOCK",
        spec -> container(spec).addCapabilityAdd("CAP_IPC_LOCK"));
    assertNeedsGrant(
        Grant.SETTING,
        "sysctls=net.core.somaxconn",
        spec -> container(spec).putSysctls("net.core.somaxconn", "1024"));
    assertNeedsGrant(
        Grant.SETTING,
        "volumes=/srv:ro",
        spec -> mount(spec, Mount.Type.BIND, "/srv").setReadonly(true));
    assertNeedsGrant(
        Grant.SETTING,
        "gpus=all",
        spec -> spec.getAnnotationsBuilder().putLabels("dev.swarm.gpus", "all"));
    assertNeedsGrant(
        Grant.SETTING,
        "ports=443",
        spec ->
            spec.getEndpointBuilder().addPortsBuilder().setTargetPort(80).setPublishedPort(443));
    String front = shop.network("shop_front", "shop");
    assertNeedsGrant(
        Grant.SETTING,
        "domains=shop.example.com",
        spec -> {
          spec.getAnnotationsBuilder().putLabels("dev.swarm.domain", "Shop.example.com/api:81");
          spec.getTaskBuilder().addNetworksBuilder().setTarget(front);
        });
  }

  private static VolumeFrame export(String volume) {
    VolumeFrame.Builder frame = VolumeFrame.newBuilder();
    frame.getExportRequestBuilder().getVolumeBuilder().setName(volume);
    return frame.build();
  }

  @Test
  void aGrantAllowsUseButOnlyAnOwnerRotatesOrExports() throws RejectedException {
    shop.secret("tls", "");
    shop.team("shop_eu");
    Permissions ci =
        shop.user(
            "ci",
            Map.of(
                Grant.STACK,
                List.of("shop"),
                Grant.SECRET,
                List.of("tls"),
                Grant.VOLUME,
                List.of("media")));
    for (Message request : List.of(rotation("tls"), export("media"), export("shop_eu_data"))) {
      deniedCheck("may not", () -> ci.admit(Role.DEPLOYER, request, shop.api.snapshot));
    }
    assertEquals(export("shop_data"), admit(export("shop_data")));
  }

  @Test
  void onlyAVolumesOwnerChoosesHowItIsBackedUp() {
    Consumer<ServiceSpec.Builder> off =
        spec ->
            container(spec)
                .getMountsBuilder(0)
                .getVolumeOptionsBuilder()
                .putLabels(VolumeBackupLabel.KEY, "off");
    Permissions ci =
        shop.user("ci", Map.of(Grant.STACK, List.of("shop"), Grant.VOLUME, List.of("media")));
    shop.api.reject(ci.guard(create(web(volume("media").andThen(off)))));
    shop.api.accept(ci.guard(create(web(volume("shop_data").andThen(off)))));
  }
}
