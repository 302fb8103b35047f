package dev.swarm.compose.file;

import static dev.swarm.compose.yaml.ComposeValueSchemas.BOOLEAN;
import static dev.swarm.compose.yaml.ComposeValueSchemas.BYTES;
import static dev.swarm.compose.yaml.ComposeValueSchemas.COMMAND;
import static dev.swarm.compose.yaml.ComposeValueSchemas.CPUS;
import static dev.swarm.compose.yaml.ComposeValueSchemas.DURATION;
import static dev.swarm.compose.yaml.ComposeValueSchemas.INTEGER;
import static dev.swarm.compose.yaml.ComposeValueSchemas.LABELS;
import static dev.swarm.compose.yaml.ComposeValueSchemas.OPTIONS;
import static dev.swarm.compose.yaml.ComposeValueSchemas.RATIO;
import static dev.swarm.compose.yaml.ComposeValueSchemas.TEXT;
import static dev.swarm.compose.yaml.ComposeValueSchemas.TEXTS;
import static dev.swarm.compose.yaml.ComposeValueSchemas.TEXT_OR_TEXTS;
import static dev.swarm.compose.yaml.ComposeValueSchemas.VARIABLES;
import static dev.swarm.compose.yaml.ComposeValueSchemas.list;
import static dev.swarm.compose.yaml.ComposeValueSchemas.map;
import static dev.swarm.compose.yaml.ComposeValueSchemas.oneOf;

import dev.swarm.compose.yaml.ComposeSchema;
import dev.swarm.compose.yaml.ComposeValueSchemas;
import dev.swarm.compose.yaml.ComposeWarnings;
import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.YamlMappingSchema;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import dev.swarm.core.model.spec.ContainerSyntax;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Defines the schema of a service in a Compose file. */
final class ComposeServiceSchema {
  private static final String LIMITS = "set resource limits using deploy.resources";
  private static final String VOLUMES =
      "define a top-level volume and mount it in each service that shares it";

  private static final YamlMappingSchema UPDATE =
      new YamlMappingSchema()
          .field("parallelism", INTEGER)
          .field("delay", DURATION)
          .field("failure_action", oneOf("pause", "continue", "rollback"))
          .field("monitor", DURATION)
          .field("max_failure_ratio", RATIO)
          .field("order", oneOf("start-first", "stop-first"));

  private static final YamlMappingSchema GENERIC =
      new YamlMappingSchema()
          .field(
              "discrete_resource_spec",
              new YamlMappingSchema().field("kind", TEXT).field("value", INTEGER));

  private static final YamlMappingSchema RESOURCES =
      new YamlMappingSchema()
          .field(
              "limits",
              new YamlMappingSchema()
                  .field("cpus", CPUS)
                  .field("memory", BYTES)
                  .field("pids", INTEGER))
          .field(
              "reservations",
              new YamlMappingSchema()
                  .field("cpus", CPUS)
                  .field("memory", BYTES)
                  .field("generic_resources", list(GENERIC))
                  .unchecked("devices"));

  private static final YamlMappingSchema RESTART =
      new YamlMappingSchema()
          .field("condition", oneOf("none", "on-failure", "any"))
          .field("delay", DURATION)
          .field("max_attempts", INTEGER)
          .field("window", DURATION);

  private static final YamlMappingSchema PLACEMENT =
      new YamlMappingSchema()
          .field("constraints", TEXTS)
          .field("preferences", list(new YamlMappingSchema().field("spread", TEXT)))
          .field("max_replicas_per_node", INTEGER);

  private static final YamlMappingSchema DEPLOY =
      new YamlMappingSchema()
          .field("mode", oneOf("replicated", "global", "replicated-job", "global-job"))
          .field("endpoint_mode", oneOf("vip", "dnsrr"))
          .field("replicas", INTEGER)
          .field("labels", LABELS)
          .field("update_config", UPDATE)
          .field("rollback_config", UPDATE)
          .field("resources", RESOURCES)
          .field("restart_policy", RESTART)
          .field("placement", PLACEMENT);

  private static final YamlMappingSchema HEALTH =
      new YamlMappingSchema()
          .field("disable", BOOLEAN)
          .field("interval", DURATION)
          .field("timeout", DURATION)
          .field("start_period", DURATION)
          .field("start_interval", DURATION)
          .field("retries", INTEGER)
          .field("test", ComposeServiceSchema::healthTest);

  private static final YamlMappingSchema FILE =
      new YamlMappingSchema()
          .field("source", TEXT)
          .field("target", TEXT)
          .field("uid", TEXT)
          .field("gid", TEXT)
          .field("mode", INTEGER)
          // The docker CLI would ignore this key, and mount a file.
          .forbidden("to pass a secret as a variable, write \"target: env:VARIABLE\"", "env");

  static final YamlMappingSchema NETWORK =
      new YamlMappingSchema()
          .field("aliases", TEXTS)
          .field("driver_opts", OPTIONS)
          .unsupported(
              "ipv4_address",
              "ipv6_address",
              "link_local_ips",
              "mac_address",
              "priority",
              "gw_priority",
              "interface_name",
              ProjectLimits.NAME_ALIAS);

  private static final YamlMappingSchema ULIMIT =
      new YamlMappingSchema().field("soft", INTEGER).field("hard", INTEGER);

  static final YamlMappingSchema SERVICE =
      new YamlMappingSchema()
          .field("image", TEXT)
          .field("command", COMMAND)
          .field("entrypoint", COMMAND)
          .field("environment", VARIABLES)
          .field("env_file", ComposeEnvFileResolver.SCHEMA)
          .field("labels", LABELS)
          .field("hostname", TEXT)
          .field("user", TEXT)
          .field("group_add", TEXTS)
          .field("working_dir", TEXT)
          .field("ports", ComposePortSchema.PORTS)
          .field("volumes", ComposeVolumeSchema.VOLUMES)
          .field("tmpfs", ComposeVolumeSchema::tmpfs)
          .field("networks", networks(NETWORK))
          .field("secrets", list(ComposeServiceSchema::file))
          .field("configs", list(ComposeServiceSchema::file))
          .field("deploy", DEPLOY)
          .field("scale", INTEGER)
          .field("runtime", ComposeServiceSchema::runtime)
          .field("restart", TEXT)
          .field("healthcheck", HEALTH)
          .field("logging", new YamlMappingSchema().field("driver", TEXT).field("options", OPTIONS))
          .field("dns", ComposeServiceSchema::nameServers)
          .field("dns_search", TEXT_OR_TEXTS)
          .field("dns_opt", TEXTS)
          .field("extra_hosts", ComposeServiceSchema::hosts)
          .field("cap_add", TEXTS)
          .field("cap_drop", TEXTS)
          .field("sysctls", LABELS)
          .field("ulimits", map(ComposeServiceSchema::ulimit))
          .field("oom_score_adj", INTEGER)
          .field("init", BOOLEAN)
          .field("read_only", BOOLEAN)
          .field("tty", BOOLEAN)
          .field("stdin_open", BOOLEAN)
          .field("stop_signal", TEXT)
          .field("stop_grace_period", DURATION)
          .field("isolation", TEXT)
          .field(
              "credential_spec",
              new YamlMappingSchema()
                  .field("config", TEXT)
                  .field("file", TEXT)
                  .field("registry", TEXT))
          .ignored("depends_on", "annotations", "pull_policy", "pull_refresh_after", "attach")
          .unchecked("profiles", "shm_size", "devices", "gpus", "security_opt", "privileged")
          .deprecated("container_name", "Setting the container name is not supported.")
          .deprecated(
              "expose",
              "Exposing ports is unnecessary - services on the same network can access each"
                  + " other's containers on any port.")
          .forbidden(LIMITS, "cpu_quota", "cpu_shares", "cpuset", "mem_limit", "memswap_limit")
          .forbidden(LIMITS, "cpus", "mem_reservation", "pids_limit", "cpu_period")
          .forbidden("deploy the file with 'swarm compose up'", "pre_start")
          .forbidden("set the umask in the entrypoint", "umask")
          .forbidden(VOLUMES, "volume_driver", "volumes_from")
          .forbidden(
              "define the service in full, or use a YAML anchor or 'swarm compose up'", "extends")
          .unsupported(
              "build",
              "cgroupns_mode",
              "cgroup",
              "cgroup_parent",
              "domainname",
              "external_links",
              "ipc",
              "links",
              "mac_address",
              "network_mode",
              "pid",
              "userns_mode",
              "platform",
              "develop",
              "device_cgroup_rules",
              "label_file",
              "models",
              "oom_kill_disable",
              "post_start",
              "pre_stop",
              "provider",
              "storage_opt",
              "use_api_socket",
              "uts",
              "blkio_config",
              "cpu_count",
              "cpu_percent",
              "cpu_rt_period",
              "cpu_rt_runtime",
              "mem_swappiness");

  private ComposeServiceSchema() {}

  /**
   * Accepts {@code runtime: process}, which runs tasks as host processes. Ignores other runtimes
   * with a warning.
   */
  private static YamlValue runtime(YamlValue yamlValue, ComposeWarnings composeWarnings) {
    Scalar name = (Scalar) TEXT.read(yamlValue, composeWarnings);
    if (!name.text().equals(ComposeProcessSpecConverter.RUNTIME)) {
      composeWarnings.unsupported("runtime");
    }
    return name;
  }

  /** Reads the DNS servers. Empty entries, which an unset variable produces, are skipped. */
  private static YamlValue nameServers(YamlValue value, ComposeWarnings warnings) {
    List<YamlValue> given = ((Sequence) TEXT_OR_TEXTS.read(value, warnings)).items();
    return list(ComposeValueSchemas.checked(ContainerSyntax::ip))
        .read(
            new Sequence(
                value.position(),
                given.stream().filter(each -> !((Scalar) each).text().isEmpty()).toList()),
            warnings);
  }

  private static YamlValue healthTest(YamlValue yamlValue, ComposeWarnings composeWarnings) {
    if (yamlValue instanceof Scalar) {
      YamlValue line = TEXT.read(yamlValue, composeWarnings);
      return new Sequence(
          yamlValue.position(), List.of(Scalar.text(yamlValue.position(), "CMD-SHELL"), line));
    }
    return TEXTS.read(yamlValue, composeWarnings);
  }

  /** Reads a service's networks. A list of names becomes a mapping of networks without options. */
  static ComposeSchema networks(YamlMappingSchema attachment) {
    return (value, warnings) ->
        value instanceof Sequence
            ? networkNames(value, warnings)
            : map(attachment).read(value, warnings);
  }

  private static YamlValue networkNames(YamlValue yamlValue, ComposeWarnings composeWarnings) {
    Map<String, YamlValue> entries = new LinkedHashMap<>();
    Map<String, SourcePosition> keys = new LinkedHashMap<>();
    for (YamlValue name : ((Sequence) TEXTS.read(yamlValue, composeWarnings)).items()) {
      entries.put(((Scalar) name).text(), Mapping.empty(name.position()));
      keys.put(((Scalar) name).text(), name.position());
    }
    return new Mapping(yamlValue.position(), entries, keys);
  }

  /** Reads a secret or config reference. A plain name is short for {@code source: name}. */
  static YamlValue file(YamlValue yamlValue, ComposeWarnings composeWarnings) {
    if (yamlValue instanceof Scalar) {
      return Mapping.empty(yamlValue.position())
          .with("source", TEXT.read(yamlValue, composeWarnings));
    }
    Mapping file = FILE.read(yamlValue, composeWarnings);
    if (file.get("source").isEmpty()) {
      throw file.position().error("\"source:\" is missing: name the secret or config to mount");
    }
    return file;
  }

  /** Normalizes {@code extra_hosts} to a list of {@code name:address} strings. */
  static YamlValue hosts(YamlValue yamlValue, ComposeWarnings composeWarnings) {
    List<YamlValue> lines = new ArrayList<>();
    if (yamlValue instanceof Mapping mapping) {
      mapping.entries().forEach((name, address) -> hosts(name, address, lines, composeWarnings));
    } else {
      for (YamlValue item : ((Sequence) TEXTS.read(yamlValue, composeWarnings)).items()) {
        String text = ((Scalar) item).text();
        int split = text.indexOf('=') >= 0 ? text.indexOf('=') : text.indexOf(':');
        if (split <= 0) {
          throw item.position()
              .error("\"" + text + "\" must be a name and an address, name:address");
        }
        lines.add(host(item.position(), text.substring(0, split), text.substring(split + 1)));
      }
    }
    return new Sequence(yamlValue.position(), lines);
  }

  private static void hosts(
      String name, YamlValue address, List<YamlValue> lines, ComposeWarnings composeWarnings) {
    YamlValue list = TEXT_OR_TEXTS.read(address, composeWarnings);
    for (YamlValue item : ((Sequence) list).items()) {
      lines.add(host(item.position(), name, ((Scalar) item).text()));
    }
  }

  private static Scalar host(SourcePosition sourcePosition, String name, String address) {
    return Scalar.text(sourcePosition, name + ":" + address.replaceAll("^\\[|]$", ""));
  }

  private static YamlValue ulimit(YamlValue yamlValue, ComposeWarnings composeWarnings) {
    if (yamlValue instanceof Scalar) {
      return INTEGER.read(yamlValue, composeWarnings);
    }
    Mapping limit = ULIMIT.read(yamlValue, composeWarnings);
    if (limit.get("soft").isEmpty() || limit.get("hard").isEmpty()) {
      throw limit.position().error("a ulimit needs both \"soft:\" and \"hard:\"");
    }
    return limit;
  }
}
