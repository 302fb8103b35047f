package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.core.model.spec.PluginName;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.SecretVariables;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.network.plugin.NetworkPlugin;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.GenericResource;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.Resources;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds a node's platform, resources and plugin list from the Engine API's {@code /info} and
 * {@code /plugins}.
 */
final class EngineDescriptionMapper {
  private static final Comparator<PluginDescription> ORDER =
      Comparator.comparing(PluginDescription::getType).thenComparing(PluginDescription::getName);

  /** Maps a managed plugin's unversioned interface name to its plugin type. */
  private static final Map<String, String> MANAGED_TYPES =
      Map.of(
          "docker.volumedriver",
          "Volume",
          "docker.logdriver",
          "Log",
          "docker.secretprovider",
          PluginName.SECRET_DRIVER_TYPE,
          "docker.networkdriver",
          Node.NETWORK_PLUGIN);

  private static final String OWN_OVERLAY = "overlay";
  private static final Pattern MAJOR = Pattern.compile("\\d{1,5}");
  private static final int MOUNTS_IMAGES_SINCE = 28;

  private EngineDescriptionMapper() {}

  /**
   * Converts the replies to {@code GET /info} and {@code GET /plugins} ({@code managed}).
   *
   * @param carried whether this node provides overlay networks
   */
  static EngineOffer of(JsonNode info, JsonNode managed, boolean carried) {
    Resources.Builder resources =
        Resources.newBuilder()
            .setNanoCpus(info.path("NCPU").asLong() * 1_000_000_000L)
            .setMemoryBytes(info.path("MemTotal").asLong());
    info.path("GenericResources").forEach(resource -> add(resources, resource));
    EngineDescription.Builder engine =
        EngineDescription.newBuilder().setEngineVersion(info.path("ServerVersion").asText());
    info.path("Labels").forEach(label -> addLabel(engine, label.asText()));
    return new EngineOffer(
        Platform.newBuilder()
            .setArchitecture(info.path("Architecture").asText())
            .setOs(info.path("OSType").asText())
            .build(),
        resources.build(),
        engine
            .addAllPlugins(plugins(info.path("Plugins"), managed, carried && !isRootless(info)))
            .addAllPlugins(mounts(info.path("ServerVersion").asText()))
            .build());
  }

  /** A rootless engine's namespaces cannot be connected to this node's overlays. */
  private static boolean isRootless(JsonNode info) {
    return hasSecurityOption(info, "rootless");
  }

  /** Whether {@code /info} lists a security feature, such as {@code name=seccomp,profile=…}. */
  static boolean hasSecurityOption(JsonNode info, String name) {
    return info.path("SecurityOptions")
        .valueStream()
        .anyMatch(option -> option.asText().split(",", 2)[0].equals("name=" + name));
  }

  /**
   * Adds the volume, log, network and secret drivers of an enabled Docker plugin, which {@code
   * /info} omits.
   */
  private static void addManaged(Set<PluginDescription> plugins, JsonNode plugin) {
    if (!plugin.path("Enabled").asBoolean()) {
      return;
    }
    for (JsonNode implemented : plugin.path("Config").path("Interface").path("Types")) {
      String type = MANAGED_TYPES.get(implemented.asText().split("/", 2)[0]);
      if (type != null) {
        plugins.add(plugin(type, plugin.path("Name").asText()));
      }
    }
  }

  private static Set<PluginDescription> plugins(JsonNode known, JsonNode managed, boolean carried) {
    TreeSet<PluginDescription> plugins = new TreeSet<>(ORDER);
    managed.forEach(plugin -> addManaged(plugins, plugin));
    plugins.add(plugin(EngineOffer.RUNTIME, "container"));
    plugins.add(SecretVariables.PLUGIN);
    plugins.add(ProjectLabels.PLUGIN);
    plugins.add(LifecycleHooks.PLUGIN);
    plugins.add(ContainerOption.hostPlugin());
    known.path("Volume").forEach(name -> plugins.add(plugin("Volume", name.asText())));
    known.path("Log").forEach(name -> plugins.add(plugin("Log", name.asText())));
    for (JsonNode name : known.path("Network")) {
      if (name.asText().equals(NetworkPlugin.DRIVER)) {
        continue; // the daemon's internal driver, which users cannot select
      }
      if (!name.asText().equals(OWN_OVERLAY)) {
        plugins.add(plugin(Node.NETWORK_PLUGIN, name.asText()));
      } else if (carried) {
        // An engine with an overlay driver also supports network plugins; Podman has neither.
        plugins.add(plugin(Node.NETWORK_PLUGIN, Node.OVERLAY_AS_TOLD));
      }
    }
    return plugins;
  }

  /** Advertises support for {@code type=image} mounts on Docker Engine 28 or later. */
  private static List<PluginDescription> mounts(String version) {
    return major(version) >= MOUNTS_IMAGES_SINCE ? List.of(TaskPolicy.IMAGE_MOUNTS) : List.of();
  }

  static int major(String version) {
    Matcher major = MAJOR.matcher(version);
    return major.lookingAt() ? Integer.parseInt(major.group()) : 0;
  }

  private static PluginDescription plugin(String type, String name) {
    return PluginDescription.newBuilder().setType(type).setName(name).build();
  }

  private static void addLabel(EngineDescription.Builder engine, String label) {
    int equals = label.indexOf('=');
    engine.putLabels(
        equals < 0 ? label : label.substring(0, equals),
        equals < 0 ? "" : label.substring(equals + 1));
  }

  private static void add(Resources.Builder resources, JsonNode resource) {
    JsonNode named = resource.path("NamedResourceSpec");
    JsonNode discrete = resource.path("DiscreteResourceSpec");
    GenericResource.Builder generic = GenericResource.newBuilder();
    if (named.isObject()) {
      generic
          .getNamedResourceSpecBuilder()
          .setKind(named.path("Kind").asText())
          .setValue(named.path("Value").asText());
    } else if (discrete.isObject()) {
      generic
          .getDiscreteResourceSpecBuilder()
          .setKind(discrete.path("Kind").asText())
          .setValue(discrete.path("Value").asLong());
    }
    resources.addGeneric(generic);
  }
}
