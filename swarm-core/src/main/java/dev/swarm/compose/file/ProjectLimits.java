package dev.swarm.compose.file;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.core.model.spec.Schedule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Rejects the settings of a project that cannot work across nodes. */
public final class ProjectLimits {
  static final String NAME_ALIAS = "use_service_name_alias";

  private static final String NAMESPACE =
      "a task cannot share this namespace; remove the key, or run both programs in one service";
  private static final String SERVICE_NAMESPACE =
      "a task cannot have this mode; write host or service:NAME, or remove the key";
  private static final String ADDRESS =
      "a task can choose only its IPv4 address; remove the key, or use \"ipv4_address:\"";
  private static final String SERVICE = "|(service|container):.*";
  private static final String PLUGIN =
      "the nodes do not run Compose plugins; run it as a service with an image";
  private static final Map<String, String> REMEDIES =
      Map.ofEntries(
          Map.entry("pid", SERVICE_NAMESPACE),
          Map.entry("ipc", SERVICE_NAMESPACE),
          Map.entry("uts", NAMESPACE),
          Map.entry("cgroup", NAMESPACE),
          Map.entry("userns_mode", NAMESPACE),
          Map.entry("mac_address", ADDRESS),
          Map.entry("link_local_ips", ADDRESS),
          Map.entry(
              "umask", "a task cannot set its umask; remove the key, and set it in the entrypoint"),
          Map.entry("provider", PLUGIN),
          Map.entry("models", PLUGIN),
          Map.entry(
              "volume_driver", "a service has no volume driver; set \"driver:\" on each volume"),
          Map.entry("cpuset", "the nodes have different CPUs; use \"cpus:\""),
          Map.entry(
              "external_links",
              "the container may be on another node; share an external overlay network with it"),
          Map.entry(
              "use_api_socket",
              "the client's engine is not on the nodes; mount /var/run/docker.sock"),
          Map.entry(
              "network_mode",
              "a task can use only the host's network or overlay networks; remove the key, and use"
                  + " \"networks:\", with \"internal: true\" for isolation"),
          Map.entry(
              "runtime",
              "a task cannot choose a container runtime; remove the key, and set the default"
                  + " runtime of the nodes' engines"),
          Map.entry(
              "platform", "the nodes run only Linux images; use a platform such as linux/amd64"));

  /** Patterns of the values that work. */
  private static final Map<String, String> ALLOWED =
      Map.of(
          "ipc",
          "private|shareable|host" + SERVICE,
          "pid",
          "host" + SERVICE,
          "cgroup",
          "private",
          "network_mode",
          "host|bridge|default" + SERVICE,
          "runtime",
          "runc|process",
          "platform",
          "linux(/.*)?");

  private ProjectLimits() {}

  public static Set<String> keys() {
    return REMEDIES.keySet();
  }

  static String remedy(String key) {
    return Objects.requireNonNull(REMEDIES.get(key));
  }

  /** Reports all problems in one {@link ComposeError}. */
  public static void check(Mapping tree) {
    List<String> problems = new ArrayList<>();
    if (tree.child("services").names().isEmpty()) {
      problems.add(
          tree.at("services")
              .describe(
                  "the project has no active service; add one, or activate a profile with"
                      + " --profile"));
    }
    ComposeSidecars sidecars = new ComposeSidecars(tree);
    VolumesFrom volumesFrom = new VolumesFrom(tree);
    for (Mapping service : tree.child("services").children()) {
      checkKeys(service, problems);
      problems.addAll(sidecars.problems(service));
      problems.addAll(volumesFrom.problems(service));
      service.child("networks").children().forEach(network -> checkAttachment(network, problems));
      if (service.has("network_mode")
          && !ComposeSidecars.joinsNetwork(service)
          && !service.child("networks").names().isEmpty()) {
        problems.add(
            service
                .at("network_mode")
                .describe("conflicts with \"networks:\"; remove one of the two"));
      }
      if (!service.has("image")
          && !service.has("build")
          && !ComposeProcessSpecConverter.isProcess(service)) {
        problems.add(
            service.position().describe("the service has no image; add \"image:\" or \"build:\""));
      }
    }
    for (Mapping network : tree.child("networks").children()) {
      if (!network.on("external")
          && !network.text("driver").orElse("").matches("|bridge|overlay")) {
        problems.add(
            network
                .at("driver")
                .describe(
                    "this driver does not connect nodes; remove the key, or create a swarm-scoped"
                        + " network and mark it \"external: true\""));
      }
    }
    checkJobs(tree, problems);
    if (!problems.isEmpty()) {
      throw new ComposeError(String.join("\n", problems));
    }
  }

  private static void checkAttachment(Mapping network, List<String> problems) {
    checkKeys(network, problems);
    if (network.text(NAME_ALIAS).orElse("").equals("false")) {
      problems.add(
          network
              .at(NAME_ALIAS)
              .describe(
                  "a service's name resolves on all its networks; remove the key, and rename the"
                      + " service if its name conflicts with another"));
    }
  }

  /** A job that is triggered only by {@code run} does not concern a deploy. */
  private static void checkJobs(Mapping tree, List<String> problems) {
    for (Mapping job : tree.child("jobs").children()) {
      if (job.child("triggers").has("schedule")) {
        problems.add(
            job.position()
                .describe(
                    "a scheduled job would not run; move it to \"services:\", with \"mode: replicated-job\" and the label %s under \"deploy:\""
                        .formatted(Schedule.LABEL)));
      }
    }
  }

  private static void checkKeys(Mapping settings, List<String> problems) {
    settings
        .entries()
        .forEach((key, value) -> {
          String remedy = REMEDIES.get(key);
          if (remedy != null
              && !(value instanceof Scalar given
                  && given.text().matches("|false|" + ALLOWED.getOrDefault(key, "")))) {
            problems.add(settings.at(key).describe(remedy));
          }
        });
  }
}
