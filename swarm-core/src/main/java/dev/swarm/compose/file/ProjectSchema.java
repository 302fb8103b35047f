package dev.swarm.compose.file;

import static dev.swarm.compose.yaml.ComposeValueSchemas.BOOLEAN;
import static dev.swarm.compose.yaml.ComposeValueSchemas.BYTES;
import static dev.swarm.compose.yaml.ComposeValueSchemas.CPUS;
import static dev.swarm.compose.yaml.ComposeValueSchemas.INTEGER;
import static dev.swarm.compose.yaml.ComposeValueSchemas.LABELS;
import static dev.swarm.compose.yaml.ComposeValueSchemas.TEXT;
import static dev.swarm.compose.yaml.ComposeValueSchemas.TEXTS;
import static dev.swarm.compose.yaml.ComposeValueSchemas.TEXT_OR_TEXTS;
import static dev.swarm.compose.yaml.ComposeValueSchemas.VARIABLES;
import static dev.swarm.compose.yaml.ComposeValueSchemas.list;
import static dev.swarm.compose.yaml.ComposeValueSchemas.map;

import dev.swarm.compose.yaml.ComposeSchema;
import dev.swarm.compose.yaml.ComposeValueSchemas;
import dev.swarm.compose.yaml.ComposeWarnings;
import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.YamlMappingSchema;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import dev.swarm.core.base.text.NumberParser;

/** Extends the schema of a stack's file with the keys that only a project uses. */
public final class ProjectSchema {
  private static final YamlMappingSchema BUILD =
      new YamlMappingSchema()
          .field("context", TEXT)
          .field("dockerfile", TEXT)
          .field("dockerfile_inline", TEXT)
          .field("target", TEXT)
          .field("network", TEXT)
          .field("args", VARIABLES)
          .field("labels", LABELS)
          .field("additional_contexts", LABELS)
          .field("ssh", ComposeValueSchemas.oneOr(VARIABLES))
          .field("cache_from", TEXTS)
          .field("cache_to", TEXTS)
          .field("tags", TEXTS)
          .field("platforms", TEXTS)
          .field("entitlements", TEXTS)
          .field("no_cache", BOOLEAN)
          .field("pull", BOOLEAN)
          .field("shm_size", BYTES)
          .field("extra_hosts", ComposeServiceSchema::hosts)
          .field("secrets", list(ComposeServiceSchema::file))
          .unsupported(
              "isolation", "privileged", "ulimits", "provenance", "sbom", "no_cache_filter");

  private static final YamlMappingSchema ATTACHMENT =
      ComposeServiceSchema.NETWORK
          .copy()
          .field("ipv4_address", TEXT)
          .field(ProjectLimits.NAME_ALIAS, BOOLEAN);

  private static final YamlMappingSchema CONTAINER =
      ComposeServiceSchema.SERVICE
          .copy()
          .field("build", shortFor("context", BUILD))
          .field(
              "extends",
              shortFor(
                  "service", new YamlMappingSchema().field("service", TEXT).field("file", TEXT)))
          .field("depends_on", ProjectSchema::dependencies)
          .field("label_file", ComposeEnvFileResolver.SCHEMA)
          .field("command", ComposeValueSchemas.PROJECT_COMMAND)
          .field("entrypoint", ComposeValueSchemas.PROJECT_COMMAND)
          .field("container_name", TEXT)
          .field("links", TEXTS)
          .field("expose", TEXTS)
          .field("profiles", TEXTS)
          .field("network_mode", TEXT)
          .field("pid", TEXT)
          .field("ipc", TEXT)
          .field("volumes_from", TEXTS)
          .field("networks", ComposeServiceSchema.networks(ATTACHMENT))
          .field("platform", TEXT)
          .field("pull_policy", ComposeValueSchemas.checked(PullSchedule::interval))
          .field("pull_refresh_after", ComposeValueSchemas.checked(PullSchedule::refreshInterval))
          .field("runtime", TEXT)
          .field("cpus", CPUS)
          .field("cpu_quota", INTEGER)
          .field("cpu_period", INTEGER)
          .field("pids_limit", INTEGER)
          .field("mem_limit", BYTES)
          .field("mem_reservation", BYTES)
          .field("mem_swappiness", INTEGER)
          .field("memswap_limit", ComposeValueSchemas.checked(ProjectSchema::swapLimit))
          .unsupported("cpu_shares")
          .ignored("develop")
          .unchecked("cpuset", "umask", "volume_driver");

  private static final YamlMappingSchema SERVICE =
      CONTAINER
          .copy()
          .field("pre_start", ComposeHooks.steps(CONTAINER))
          .field("post_start", ComposeHooks.COMMANDS)
          .field("pre_stop", ComposeHooks.COMMANDS);

  private static final YamlMappingSchema JOB =
      CONTAINER.copy().field("triggers", new YamlMappingSchema().unchecked("manual", "schedule"));

  static final YamlMappingSchema FILE =
      ComposeFileSchema.FILE
          .copy()
          .field("name", TEXT)
          .field("jobs", ProjectSchema::jobs)
          .field("services", ComposeFileSchema.services(SERVICE))
          .field(
              "include",
              list(
                  shortFor(
                      "path",
                      new YamlMappingSchema()
                          .field("path", TEXT_OR_TEXTS)
                          .field("env_file", TEXT_OR_TEXTS)
                          .field("project_directory", TEXT))));

  private ProjectSchema() {}

  /** Returns the bytes of {@code memswap_limit}, or -1 for no limit. */
  public static long swapLimit(String text) {
    return text.equals("-1") ? -1 : NumberParser.bytes(text);
  }

  /** Reads a scalar as a mapping with only that key. */
  private static ComposeSchema shortFor(String key, YamlMappingSchema schema) {
    return (value, warnings) ->
        schema.read(
            value instanceof Scalar ? Mapping.empty(value.position()).with(key, value) : value,
            warnings);
  }

  /** The jobs are read only to find those that a deploy would have to schedule. */
  private static YamlValue jobs(YamlValue value, ComposeWarnings warnings) {
    warnings.unsupported("jobs");
    return map(JOB).read(value, new ComposeWarnings());
  }

  private static YamlValue dependencies(YamlValue value, ComposeWarnings warnings) {
    if (!(value instanceof Sequence)) {
      return map(ServiceDependencies.LONG_SYNTAX).read(value, warnings);
    }
    Mapping all = Mapping.empty(value.position());
    for (YamlValue name : ((Sequence) TEXTS.read(value, warnings)).items()) {
      all = all.with(((Scalar) name).text(), started(name.position()));
    }
    return all;
  }

  /** Returns the dependency that a plain service name stands for. */
  static Mapping started(SourcePosition position) {
    return Mapping.empty(position).with("condition", "service_started");
  }
}
