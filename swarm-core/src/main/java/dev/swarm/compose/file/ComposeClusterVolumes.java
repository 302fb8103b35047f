package dev.swarm.compose.file;

import static dev.swarm.compose.yaml.ComposeValueSchemas.BYTES;
import static dev.swarm.compose.yaml.ComposeValueSchemas.LABELS;
import static dev.swarm.compose.yaml.ComposeValueSchemas.TEXT;
import static dev.swarm.compose.yaml.ComposeValueSchemas.TEXTS;
import static dev.swarm.compose.yaml.ComposeValueSchemas.checked;
import static dev.swarm.compose.yaml.ComposeValueSchemas.list;

import dev.swarm.compose.yaml.ComposeSchema;
import dev.swarm.compose.yaml.ComposeValues;
import dev.swarm.compose.yaml.YamlMappingSchema;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.spec.NameSyntax;
import dev.swarm.core.model.spec.VolumeAccessNames;
import dev.swarm.core.operation.deploy.StackNamespace;
import docker.swarmkit.v1.Topology;
import docker.swarmkit.v1.VolumeAccessMode;
import docker.swarmkit.v1.VolumeSpec;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the cluster volumes of a Compose file, which are declared with {@code x-cluster-spec}. */
public record ComposeClusterVolumes(Mapping tree) {
  static final String KEY = "x-cluster-spec";

  private static final ComposeSchema TOPOLOGIES =
      list(new YamlMappingSchema().field("segments", LABELS));

  static final ComposeSchema SCHEMA =
      new YamlMappingSchema()
          .field("group", TEXT)
          .field(
              "access_mode",
              new YamlMappingSchema()
                  .field("scope", checked(VolumeAccessNames::scope))
                  .field("sharing", checked(VolumeAccessNames::sharing))
                  .field(
                      "mount_volume",
                      new YamlMappingSchema().field("fs_type", TEXT).field("mount_flags", TEXTS))
                  .field("block_volume", new YamlMappingSchema()))
          .field(
              "accessibility_requirements",
              new YamlMappingSchema().field("requisite", TOPOLOGIES).field("preferred", TOPOLOGIES))
          .field(
              "capacity_range",
              new YamlMappingSchema().field("required_bytes", BYTES).field("limit_bytes", BYTES))
          .field("secrets", list(new YamlMappingSchema().field("key", TEXT).field("secret", TEXT)))
          .field("availability", TEXT);

  /** Whether every mount of a declared volume is a cluster mount, whatever its type. */
  static boolean isDeclaredAsCluster(Mapping volume) {
    return volume.has(KEY)
        && (volume.on("external") || !volume.text("driver").orElse("").matches("|local"));
  }

  /** Returns the keys of the declared volumes that services mount as cluster volumes. */
  public List<String> mounted() {
    Set<String> explicit = sources("cluster");
    Set<String> named = sources("volume");
    return tree.child("volumes").names().stream()
        .filter(key ->
            explicit.contains(key)
                || (named.contains(key) && isDeclaredAsCluster(volume(key)))
                || volume(key)
                    .child(KEY)
                    .text("group")
                    .filter(group -> explicit.contains(ClusterVolumes.GROUP + group))
                    .isPresent())
        .toList();
  }

  private Set<String> sources(String type) {
    return tree.child("services").children().stream()
        .flatMap(service -> service.mappings("volumes").stream())
        .filter(mount -> mount.text("type").orElse("volume").equals(type))
        .flatMap(mount -> mount.text("source").stream())
        .collect(Collectors.toSet());
  }

  /** Returns the keys of the volumes that a deploy creates, unless they exist. */
  Stream<String> own() {
    return mounted().stream()
        .filter(key -> isDeclaredAsCluster(volume(key)) && !volume(key).on("external"));
  }

  /** Whether the file declares a cluster volume with this name in the swarm. */
  public boolean declares(StackNamespace stack, String name) {
    return tree.child("volumes").names().stream()
        .filter(key -> isDeclaredAsCluster(volume(key)))
        .anyMatch(key -> ComposeValues.name(stack, key, volume(key)).equals(name));
  }

  /** Returns the keys of the secrets that those volumes pass to their drivers. */
  public Stream<String> secrets() {
    return own()
        .flatMap(key -> volume(key).child(KEY).mappings("secrets").stream())
        .flatMap(secret -> secret.text("secret").stream());
  }

  private Mapping volume(String key) {
    return tree.child("volumes").child(key);
  }

  VolumeSpec spec(StackNamespace stack, String key) {
    Mapping volume = volume(key);
    Mapping given = volume.child(KEY);
    VolumeSpec.Builder spec =
        VolumeSpec.newBuilder()
            .setDriver(ComposeValues.driver(volume, "driver_opts", ""))
            .setDiskName(volume.text("name").orElse(""))
            .setGroup(given.text("group").orElse(""))
            .setAccessMode(accessMode(given.child("access_mode")));
    spec.getAnnotationsBuilder()
        .setName(ComposeValues.name(stack, key, volume))
        .putAllLabels(stack.labelled(volume.map("labels")));
    ComposeValues.choice(given, "availability", VolumeSpec.VolumeAvailability.class)
        .ifPresent(spec::setAvailability);
    Mapping size = given.child("capacity_range");
    spec.getCapacityRangeBuilder()
        .setRequiredBytes(size.text("required_bytes").map(NumberParser::bytes).orElse(0L))
        .setLimitBytes(size.text("limit_bytes").map(NumberParser::bytes).orElse(0L));
    Mapping places = given.child("accessibility_requirements");
    spec.getAccessibilityRequirementsBuilder()
        .addAllRequisite(topologies(places, "requisite"))
        .addAllPreferred(topologies(places, "preferred"));
    for (Mapping secret : given.mappings("secrets")) {
      spec.addSecretsBuilder()
          .setKey(required(secret, "key"))
          .setSecret(secretName(stack, required(secret, "secret")));
    }
    return spec.build();
  }

  private static VolumeAccessMode.Builder accessMode(Mapping given) {
    VolumeAccessMode.Builder mode = VolumeAccessMode.newBuilder();
    given.text("scope").map(VolumeAccessNames::scope).ifPresent(mode::setScope);
    given.text("sharing").map(VolumeAccessNames::sharing).ifPresent(mode::setSharing);
    if (given.has("block_volume")) {
      return mode.setBlock(VolumeAccessMode.BlockVolume.getDefaultInstance());
    }
    Mapping mount = given.child("mount_volume");
    mode.getMountBuilder()
        .setFsType(mount.text("fs_type").orElse(""))
        .addAllMountFlags(mount.texts("mount_flags"));
    return mode;
  }

  private static List<Topology> topologies(Mapping places, String key) {
    return places.mappings(key).stream()
        .map(place -> Topology.newBuilder().putAllSegments(place.map("segments")).build())
        .toList();
  }

  private static String required(Mapping secret, String key) {
    return secret
        .text(key)
        .orElseThrow(() -> secret.position().error("\"" + key + ":\" is missing"));
  }

  /** A name that the file does not declare is a secret's name in the swarm. */
  private String secretName(StackNamespace stack, String key) {
    Mapping declared = tree.child("secrets");
    return declared.has(key)
        ? NameSyntax.FILE_NAME.derive(ComposeValues.name(stack, key, declared.child(key)))
        : key;
  }
}
