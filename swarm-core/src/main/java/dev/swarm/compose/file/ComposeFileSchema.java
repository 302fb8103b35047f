package dev.swarm.compose.file;

import static dev.swarm.compose.yaml.ComposeValueSchemas.BOOLEAN;
import static dev.swarm.compose.yaml.ComposeValueSchemas.LABELS;
import static dev.swarm.compose.yaml.ComposeValueSchemas.OPTIONS;
import static dev.swarm.compose.yaml.ComposeValueSchemas.TEXT;
import static dev.swarm.compose.yaml.ComposeValueSchemas.list;

import dev.swarm.compose.yaml.ComposeSchema;
import dev.swarm.compose.yaml.ComposeValueSchemas;
import dev.swarm.compose.yaml.ComposeWarnings;
import dev.swarm.compose.yaml.YamlMappingSchema;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.ScalarType;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/**
 * Defines the top-level schema of a Compose file: services, networks, volumes, secrets and configs.
 */
final class ComposeFileSchema {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]+");

  private static final YamlMappingSchema IPAM_CONFIG =
      new YamlMappingSchema()
          .field("subnet", TEXT)
          .field("gateway", TEXT)
          .field("ip_range", TEXT)
          .field("aux_addresses", OPTIONS);

  private static final ComposeSchema NETWORK =
      external(
          "network",
          new YamlMappingSchema()
              .field("driver", TEXT)
              .field("driver_opts", OPTIONS)
              .field(
                  "ipam",
                  new YamlMappingSchema()
                      .field("driver", TEXT)
                      .field("config", list(IPAM_CONFIG))
                      .field("options", OPTIONS))
              .field("internal", BOOLEAN)
              .field("attachable", BOOLEAN)
              .field("enable_ipv6", BOOLEAN)
              .field("enable_ipv4", BOOLEAN)
              .field("labels", LABELS),
          List.of());

  private static final ComposeSchema VOLUME =
      external(
          "volume",
          new YamlMappingSchema()
              .field("driver", TEXT)
              .field("driver_opts", OPTIONS)
              .field("labels", LABELS)
              .field(ComposeClusterVolumes.KEY, ComposeClusterVolumes.SCHEMA),
          List.of("driver", "driver_opts", "labels"));

  private static final ComposeSchema SECRET =
      external(
          "secret",
          file().field("driver", TEXT).field("driver_opts", OPTIONS),
          List.of("file", "environment", "content", "driver"));

  private static final ComposeSchema CONFIG =
      external("config", file(), List.of("file", "environment", "content"));

  static final YamlMappingSchema FILE =
      new YamlMappingSchema()
          .field("version", TEXT)
          .field("services", services(ComposeServiceSchema.SERVICE))
          .field("networks", named(NETWORK))
          .field("volumes", named(VOLUME))
          .field("secrets", named(SECRET))
          .field("configs", named(CONFIG))
          .ignored("name")
          .unsupported("models")
          .forbidden("write each job as a service with \"deploy: {mode: replicated-job}\"", "jobs")
          .forbidden(
              "pass the other file with an additional -c flag instead, or use 'swarm compose up'",
              "include");

  private ComposeFileSchema() {}

  static ComposeSchema services(YamlMappingSchema service) {
    return (all, warnings) -> services(service, all, warnings);
  }

  /** Counts the ports of all services, because YAML aliases can repeat a large range. */
  private static YamlValue services(
      YamlMappingSchema schema, YamlValue all, ComposeWarnings composeWarnings) {
    AtomicInteger ports = new AtomicInteger();
    ComposeSchema counted =
        (each, warnings) -> {
          Mapping service = schema.read(each, warnings);
          ComposePortSchema.checkCount(
              ports.addAndGet(service.items("ports").size()), service.position());
          return service;
        };
    return named(counted).read(all, composeWarnings);
  }

  private static YamlMappingSchema file() {
    return new YamlMappingSchema()
        .field("file", TEXT)
        .field("environment", TEXT)
        .field("content", TEXT)
        .field("labels", LABELS)
        .field("template_driver", TEXT);
  }

  /**
   * Adds the keys {@code name} and {@code external} to the schema of a network, volume, secret or
   * config. With {@code external: true}, the keys in {@code others}, such as {@code driver}, are
   * errors.
   */
  private static ComposeSchema external(
      String noun, YamlMappingSchema yamlMappingSchema, List<String> others) {
    yamlMappingSchema.field("name", TEXT).field("external", ComposeFileSchema::isExternal);
    return (yamlValue, composeWarnings) -> {
      Mapping mapping = yamlMappingSchema.read(yamlValue, composeWarnings);
      if (!(mapping.entries().get("external") instanceof Mapping outside)) {
        return mapping;
      }
      boolean isExternal = outside.on("external");
      if (!isExternal) {
        return mapping.without("external");
      }
      for (String other : others) {
        if (mapping.get(other).isPresent()) {
          throw mapping
              .position()
              .error(
                  "conflicting parameters \"external\" and \""
                      + other
                      + "\": an external "
                      + noun
                      + " cannot be configured here; remove one of the two");
        }
      }
      return named(mapping, outside);
    };
  }

  private static Mapping named(Mapping mapping, Mapping outside) {
    Scalar yes = new Scalar(outside.position(), ScalarType.BOOLEAN, "true", false);
    Mapping result = mapping.with("external", yes);
    Optional<Scalar> name = outside.scalar("name");
    if (name.isPresent() && mapping.get("name").isPresent()) {
      throw outside.position().error("\"external.name\" and \"name\" conflict; only use \"name\"");
    }
    return name.map(given -> result.with("name", given)).orElse(result);
  }

  /**
   * Normalizes the Compose key {@code external}, a boolean or the legacy {@code {name: …}}, to a
   * mapping.
   */
  private static YamlValue isExternal(YamlValue yamlValue, ComposeWarnings composeWarnings) {
    Scalar yes = new Scalar(yamlValue.position(), ScalarType.BOOLEAN, "true", false);
    return yamlValue instanceof Mapping
        ? new YamlMappingSchema()
            .field("name", TEXT)
            .read(yamlValue, composeWarnings)
            .with("external", yes)
        : Mapping.empty(yamlValue.position())
            .with("external", BOOLEAN.read(yamlValue, composeWarnings));
  }

  private static ComposeSchema named(ComposeSchema entry) {
    ComposeSchema map = ComposeValueSchemas.map(entry);
    return (yamlValue, composeWarnings) -> {
      if (yamlValue instanceof Mapping mapping) {
        mapping
            .keys()
            .forEach((name, sourcePosition) -> {
              if (!NAME.matcher(name).matches()) {
                throw sourcePosition.error(
                    "the name \"" + name + "\" may only contain letters, digits, '.', '_' and '-'");
              }
            });
      }
      return map.read(yamlValue, composeWarnings);
    };
  }
}
