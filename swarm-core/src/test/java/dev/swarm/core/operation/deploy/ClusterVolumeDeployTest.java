package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.STACK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.core.auth.Grant;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.auth.permission.ResponseFilter;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.csi.ClusterVolumeControl;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.data.csi.Disks;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.store.Change;
import dev.swarm.v1.ClusterVolumeState;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.KeepData;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ListVolumesRequest;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.ServiceSpec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterVolumeDeployTest {
  private static final String FILE =
      """
      services:
        db: {image: postgres, volumes: ["data:/data"]}
      volumes:
        data:
          driver: disks
          x-cluster-spec:
            capacity_range: {required_bytes: 1G}
            secrets: [{key: token, secret: cloud}]
        unused: {driver: disks, x-cluster-spec: {}}
      secrets:
        cloud: {content: hush}
      """;
  private static final String LOCAL =
      "{services: {db: {image: postgres, volumes: ['data:/data']}}, volumes: {data: {}}}";
  private static final String DRIVER = "cluster_volumes.driver=disks";

  private final DeployFixture stack = new DeployFixture();

  ClusterVolumeDeployTest() {
    Node node = stack.cluster.node(new NodeId("n1"));
    var description = node.description().toBuilder().setFeatureLevel(FeatureLevel.MINIMUM);
    description
        .addCsiInfoBuilder()
        .setPluginName("disks:latest")
        .setNodeId("n1")
        .setController(true);
    stack.cluster.apply(
        new Change.PutNode(node.withRole(NodeRole.MANAGER).withDescription(description.build())));
  }

  private static StackSpec spec(String file) throws IOException {
    return ComposeFile.read(
            new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8)), Map.of())
        .toSpec(STACK, false);
  }

  private DeployRequest.Builder request(String file) throws IOException {
    return stack.request().setSpec(spec(file)).setKeepData(KeepData.KEEP_DATA_ALL);
  }

  private static String mounting(String source) {
    return """
    services:
      db: {image: postgres, volumes: [{type: cluster, source: "%s", target: /data}]}
    volumes:
      %s: {external: true}
    """
        .formatted(source, source.replace(':', '-'));
  }

  private void assertRejected(String words, String file) throws IOException {
    String message = stack.rejection(request(file)).orElseThrow().message();
    assertTrue(message.contains(words), message);
  }

  private void assertAccepted(String file) throws IOException {
    assertEquals("", stack.rejection(request(file)).map(it -> it.message()).orElse(""));
  }

  private void actAsDeployer(List<String> settings, String... volumes) {
    stack.actAs(
        Permissions.of(
            new Principal(
                "ci",
                Role.DEPLOYER,
                Map.of(
                    Grant.STACK, List.of(STACK),
                    Grant.SETTING, settings,
                    Grant.VOLUME, List.of(volumes)))));
  }

  private ClusterVolumeState.Builder stored(String name, String group) {
    ClusterVolumeState.Builder volume = ClusterVolumeState.newBuilder().setId("id-" + name);
    volume.getSpecBuilder().setGroup(group).getAnnotationsBuilder().setName(name);
    stack.cluster.apply(ClusterVolumes.put(volume));
    return volume;
  }

  @Test
  void aDeployCreatesTheMountedVolumesOnce() throws IOException {
    assertEquals(
        List.of("shop_data"),
        stack.plan(request(FILE)).getObjectsList().stream()
            .filter(step -> step.getKind() == DeployStep.Kind.VOLUME)
            .map(DeployStep::getName)
            .toList());
    stack.start(request(FILE));
    var created = ClusterVolumes.all(stack.snapshot()).toList();
    assertEquals("shop_cloud", created.getFirst().spec().getSecrets(0).getSecret());
    assertEquals(
        Mount.Type.CLUSTER,
        stack.service("shop_db").spec().getTask().getContainer().getMounts(0).getType());

    stack.start(request(FILE.replace("driver: disks", "driver: \"disks:latest\"")));
    assertEquals(created, ClusterVolumes.all(stack.snapshot()).toList());
    assertRejected("cannot change (capacity_range)", FILE.replace("1G", "2G"));
  }

  private static String naming(String name) {
    return FILE.replace("driver: disks\n", "driver: disks\n    name: " + name + "\n");
  }

  private String disk() {
    return Disks.name(ClusterVolumes.all(stack.snapshot()).findFirst().orElseThrow().spec());
  }

  @Test
  void aDeployGivesANewVolumeADiskOfItsOwnSwarmAndSaysSo() throws IOException {
    String warnings = stack.plan(request(FILE)).getWarningsList().toString();
    stack.start(request(FILE));

    assertEquals(Disks.uniqueName("cluster", "shop_data"), disk());
    assertNotEquals(Disks.uniqueName("staging", "shop_data"), disk());
    assertTrue(warnings.contains(disk() + ", which is new") && warnings.contains("name: DISK"));
    assertEquals(List.of(), stack.plan(request(FILE)).getWarningsList());
  }

  @Test
  void longNamesGetDistinctDisksWithinTheDriversLimits() {
    String name = "a".repeat(127);
    assertEquals(63, Disks.uniqueName("cluster", name + "1").length());
    assertNotEquals(
        Disks.uniqueName("cluster", name + "1"), Disks.uniqueName("cluster", name + "2"));
  }

  @Test
  void aDeclaredNameIsTheDisksName() throws IOException {
    assertEquals(List.of(), stack.plan(request(naming("shop_data"))).getWarningsList());
    stack.start(request(naming("shop_data")));
    assertEquals("shop_data", disk());
  }

  @Test
  void aVolumeFromBeforeFeatureLevel12KeepsItsPlainName() throws IOException {
    stack.cluster.cluster(FeatureLevel.MINIMUM, 5);
    stack.start(request(FILE));
    stack.cluster.cluster(ClusterFeature.DATA_SAFETY.level(), 5);

    stack.start(request(FILE));
    stack.start(request(naming("shop_data")));

    assertEquals("shop_data", disk());
  }

  @Test
  void aDeployNeitherChangesAVolumesDiskNorSharesIt() throws IOException {
    stack.start(request(FILE));
    assertRejected("it exists with the disk " + disk(), naming("shop_data"));
    assertRejected("already belongs to cluster volume shop_data", naming(disk()));
  }

  @Test
  void onlyAnAdminTakesOverADiskUnderAnotherName() throws IOException {
    DeployRequest.Builder request = request(FILE);
    request.getSpecBuilder().getVolumesBuilder(0).setDiskName("../bank_data");
    assertTrue(stack.rejection(request).orElseThrow().message().contains("not a valid disk name"));
    request.getSpecBuilder().getVolumesBuilder(0).setDiskName("bank_data");
    assertEquals(Optional.empty(), stack.rejection(request));

    actAsDeployer(List.of(DRIVER));

    assertTrue(stack.rejection(request).orElseThrow().message().contains("with another name"));
    assertAccepted(naming("shop_old"));
  }

  @Test
  void invalidAndUnsupportedSettingsAreRejected() throws IOException {
    String size = "capacity_range: {required_bytes: 1G}";
    for (String wrong : List.of("access_mode: {scope: many}", "grup: a", "availability: never")) {
      assertThrows(ComposeError.class, () -> spec(FILE.replace(size, wrong)), wrong);
    }
    assertRejected("block access", FILE.replace(size, "access_mode: {block_volume: {}}"));
    assertRejected("CSI plugin other", FILE.replace("disks", "other"));
  }

  @Test
  void aProjectKeepsAGroupsVolumesAndSecretsAndFailsOver(@TempDir Path directory)
      throws IOException {
    Files.writeString(
        directory.resolve("compose.yml"),
        FILE.replace("\"data:/data\"", "{type: cluster, source: \"group:g\", target: /data}")
            .replace("capacity_range: {required_bytes: 1G}", "group: g"));
    StackSpec project = ComposeFile.project(directory).read().toSpec(STACK, true);

    assertEquals(List.of(1, 1), List.of(project.getVolumesCount(), project.getSecretsCount()));
    ServiceSpec db = project.getServices(0).getSpec();
    assertFalse(db.getAnnotations().containsLabels(RescheduleDelay.LABEL));
  }

  @Test
  void aPlainMountOfAClusterVolumeOrOfItsDriverIsRejected() throws IOException {
    stored("data", "");
    assertRejected(
        "data is a cluster volume", mounting("data").replace("type: cluster", "type: volume"));
    assertRejected("is a CSI plugin", LOCAL.replace("data: {}", "data: {driver: disks}"));
    assertAccepted(LOCAL);
  }

  @Test
  void plainMountWarnsIfALocalAndAClusterVolumeHaveItsName() throws IOException {
    stack.deploy(request(LOCAL));
    stack.cluster.apply(ClusterVolumes.put(stored("shop_data", "")));

    String file = LOCAL.replace("db:", "reader:").replace("image: ", "image: reader-");
    String warnings = stack.plan(request(file)).getWarningsList().toString();

    assertTrue(warnings.contains("uses the local volume shop_data"), warnings);
  }

  @Test
  void theDataGateRefusesAChangeFromALocalVolume() throws IOException {
    stack.deploy(request(LOCAL));
    assertRejected("cluster volume shop_data of service shop_db starts empty", FILE);
  }

  @Test
  void theDataGateRefusesAChangeToALocalVolume() throws IOException {
    stack.start(request(FILE));
    var created =
        ClusterVolumes.named(stack.snapshot(), "shop_data").orElseThrow().state().toBuilder();
    created.getInfoBuilder().setVolumeId("disk");
    stack.cluster.apply(ClusterVolumes.put(created));
    assertRejected("no longer mounts cluster volume shop_data", LOCAL);
  }

  @Test
  void aListNamesTheServicesThatMountEachVolume() throws IOException {
    stack.start(request(FILE));
    stack.cluster.apply(ClusterVolumes.put(stored("spare", "")));

    assertEquals(
        List.of(List.of("shop_db"), List.of()),
        ClusterVolumeControl.list(stack.snapshot(), ListVolumesRequest.getDefaultInstance())
            .getVolumesList()
            .stream()
            .map(volume -> List.copyOf(volume.getServicesList()))
            .toList());
  }

  @Test
  void aDeployerCreatesAVolumeOnlyWithGrantsAndItsOwnNames() throws IOException {
    String size = "capacity_range: {required_bytes: 1G}";
    DeployRequest.Builder bank = stack.request().setStack("bank");
    DeployFixture.addSecret(bank, "bank_cloud", "x");
    stack.start(bank);
    actAsDeployer(List.of());
    assertRejected("--setting-add " + DRIVER, FILE);

    actAsDeployer(List.of(DRIVER));
    assertAccepted(FILE);
    assertAccepted(FILE.replace(size, "group: shop_shards"));
    assertRejected("group:bank_shards", FILE.replace(size, "group: bank_shards"));
    assertRejected(
        "must begin with shop_",
        FILE.replace("driver: disks\n", "driver: disks\n    name: bank\n"));
    assertRejected(
        "cluster_volumes.driver_opts=share",
        FILE.replace("driver: disks\n", "driver: disks\n    driver_opts: {share: /}\n"));
    assertRejected(
        "cluster_volumes.mount_volume=password ",
        FILE.replace(size, "access_mode: {mount_volume: {mount_flags: ['noatime,password=x']}}"));
    assertRejected("--secret-add bank_cloud", FILE.replace("secret: cloud", "secret: bank_cloud"));
  }

  @Test
  void aDeployerMountsOnlyItsOwnAndGrantedVolumes() throws IOException {
    stored("data", "shop_mixed");
    stored("shop_data", "shop_own");
    actAsDeployer(List.of(), "data");
    assertAccepted(mounting("shop_data"));
    assertAccepted(mounting("group:shop_own"));
    assertRejected("--volume-add cluster:data", mounting("data"));
    assertRejected("--volume-add group:shop_mixed", mounting("group:shop_mixed"));
    assertRejected("--volume-add group:bank", mounting("group:bank"));

    actAsDeployer(List.of(), "cluster:data", "cluster:logs", "group:shop_mixed");
    assertAccepted(mounting("data"));
    assertAccepted(mounting("group:shop_mixed"));
    assertRejected("--volume-add logs", mounting("logs").replace("type: cluster", "type: volume"));
  }

  @Test
  void aViewerSeesNoOptionsFlagsContextsOrErrorsOfDrivers() {
    ClusterVolumeState.Builder volume = stored("data", "").setError("cannot delete it: private");
    volume.getSpecBuilder().getDriverBuilder().putOptions("a", "private");
    volume.getSpecBuilder().getAccessModeBuilder().getMountBuilder().addMountFlags("private");
    volume.getInfoBuilder().putVolumeContext("a", "private");
    volume
        .addAttachmentsBuilder()
        .setNodeId("n1")
        .setDriverNodeId("n1")
        .putPublishContext("a", "private")
        .setError("cannot attach it to node n1: private");
    stack.cluster.apply(ClusterVolumes.put(volume));
    String seen =
        new ResponseFilter(new Principal("v", Role.VIEWER, List.of(), List.of()), stack.snapshot())
            .apply(
                Role.VIEWER,
                ClusterVolumeControl.list(
                    stack.snapshot(), ListVolumesRequest.getDefaultInstance()))
            .toString();
    assertTrue(seen.contains("cannot delete it: (hidden)") && seen.contains("node n1"), seen);
    assertFalse(seen.contains("private"), seen);
  }
}
