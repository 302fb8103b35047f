package dev.swarm.compose.file;

import static dev.swarm.compose.yaml.ComposeValueSchemas.BOOLEAN;
import static dev.swarm.compose.yaml.ComposeValueSchemas.BYTES;
import static dev.swarm.compose.yaml.ComposeValueSchemas.LABELS;
import static dev.swarm.compose.yaml.ComposeValueSchemas.TEXT;
import static dev.swarm.compose.yaml.ComposeValueSchemas.TEXTS;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.yaml.ComposeDialect;
import dev.swarm.compose.yaml.ComposeSchema;
import dev.swarm.compose.yaml.ComposeWarnings;
import dev.swarm.compose.yaml.YamlMappingSchema;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.model.spec.ContainerOption;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Converts the Compose keys that Docker's swarm mode ignores, such as {@code shm_size}, to service
 * labels. Docker deploys a file with any value in these keys, so an invalid value is a warning,
 * unless it may be a restriction.
 */
final class ComposeContainerOptionConverter {
  private static final YamlMappingSchema DEVICE =
      new YamlMappingSchema()
          .field("source", TEXT)
          .field("target", TEXT)
          .field("permissions", TEXT);
  private static final YamlMappingSchema GPU_REQUEST =
      new YamlMappingSchema()
          .field("driver", TEXT)
          .field("count", TEXT)
          .field("device_ids", TEXTS)
          .field("capabilities", TEXTS)
          .field("options", LABELS);
  private static final Set<String> GPU_CAPABILITIES =
      Set.of("gpu", "nvidia", "compute", "compat32", "graphics", "utility", "video", "display");

  private final ComposeLoader loader;
  private final ComposeWarnings warnings;
  private final Map<ContainerOption, Set<String>> found = new EnumMap<>(ContainerOption.class);

  private ComposeContainerOptionConverter(ComposeLoader loader) {
    this.loader = loader;
    warnings = loader.shared().warnings;
  }

  /**
   * Returns the labels for a service's keys.
   *
   * @param loader finds and reads seccomp profiles
   */
  static Map<String, String> labels(Mapping service, ComposeLoader loader) {
    Mapping reservations = service.child("deploy").child("resources").child("reservations");
    if (ComposeProcessSpecConverter.isProcess(service)) {
      reservations
          .get("devices")
          .ifPresent(value -> loader.shared().warnings.unsupported("devices"));
      return Map.of();
    }
    return new ComposeContainerOptionConverter(loader).convert(service, reservations);
  }

  private Map<String, String> convert(Mapping service, Mapping reservations) {
    add(ContainerOption.SHM_SIZE, service, "shm_size", this::size);
    add(ContainerOption.DEVICES, service, "devices", this::device);
    add(ContainerOption.GPUS, service, "gpus", this::gpus);
    add(ContainerOption.GPUS, reservations, "devices", this::gpus);
    add(ContainerOption.SECURITY_OPT, service, "security_opt", this::securityOption);
    add(ContainerOption.PRIVILEGED, service, "privileged", this::privileged);
    // A stack ignores these keys, as in Docker.
    if (loader.shared().dialect == ComposeDialect.PROJECT) {
      add(ContainerOption.PID, service, "pid", this::hostNamespace);
      add(ContainerOption.IPC, service, "ipc", this::hostNamespace);
    }
    Map<String, String> labels = new LinkedHashMap<>();
    found.forEach((option, all) -> labels.put(option.label(), option.join(List.copyOf(all))));
    return labels;
  }

  private void add(
      ContainerOption option, Mapping parent, String key, Function<YamlValue, String> reader) {
    for (YamlValue item : entries(option, parent, key)) {
      try {
        String entry = reader.apply(item);
        if (!entry.isEmpty()) {
          option.privilegesOf(entry);
          found.computeIfAbsent(option, k -> new LinkedHashSet<>()).add(entry);
        }
      } catch (ComposeError e) {
        invalid(option, item, String.valueOf(e.getMessage()));
      } catch (IllegalArgumentException e) {
        invalid(option, item, item.position().describe(String.valueOf(e.getMessage())));
      }
    }
  }

  static List<YamlValue> securityOptions(Mapping service) {
    return entries(ContainerOption.SECURITY_OPT, service, "security_opt");
  }

  private static List<YamlValue> entries(ContainerOption option, Mapping parent, String key) {
    boolean single = option == ContainerOption.SHM_SIZE || option == ContainerOption.PRIVILEGED;
    return parent
        .get(key)
        .map(value -> !single && value instanceof Sequence list ? list.items() : List.of(value))
        .orElse(List.of());
  }

  private void invalid(ContainerOption option, YamlValue item, String problem) {
    if (option.mayRestrict(writtenText(item))) {
      warnings.refuse(item, problem + "; correct or remove the entry");
    } else {
      warnings.warn("Ignoring " + problem);
    }
  }

  /** A space after the colon makes YAML read an entry as a mapping. */
  private static String writtenText(YamlValue item) {
    if (item instanceof Mapping pair && pair.names().size() == 1) {
      var only = pair.entries().entrySet().iterator().next();
      return only.getKey() + ":" + writtenText(only.getValue());
    }
    return item instanceof Scalar scalar ? scalar.text() : item.typeName();
  }

  private String text(ComposeSchema schema, YamlValue value) {
    return ((Scalar) schema.read(value, warnings)).text();
  }

  private String size(YamlValue value) {
    return ContainerOption.sizeText(NumberParser.bytes(text(BYTES, value)));
  }

  private String privileged(YamlValue value) {
    return text(BOOLEAN, value).equals("true") ? "true" : "";
  }

  private String hostNamespace(YamlValue value) {
    return text(TEXT, value).equals(ContainerOption.HOST) ? ContainerOption.HOST : "";
  }

  private String securityOption(YamlValue value) {
    return SeccompProfileReader.securityOption(
        text(TEXT, value), loader.folder(), loader.shared().inputs);
  }

  private String device(YamlValue value) {
    if (!(value instanceof Mapping)) {
      return text(TEXT, value);
    }
    Mapping device = DEVICE.read(value, warnings);
    return device.text("source").orElseThrow(() -> value.position().error("\"source:\" is missing"))
        + device.text("target").map(target -> ":" + target).orElse("")
        + device.text("permissions").map(permissions -> ":" + permissions).orElse("");
  }

  private String gpus(YamlValue value) {
    if (!(value instanceof Mapping)) {
      return text(TEXT, value);
    }
    Mapping request = GPU_REQUEST.read(value, warnings);
    List<String> capabilities = request.texts("capabilities");
    if (!capabilities.isEmpty() && capabilities.stream().noneMatch(GPU_CAPABILITIES::contains)) {
      throw value
          .position()
          .error("only GPUs can be reserved, not " + String.join(", ", capabilities));
    }
    List<String> ids = request.texts("device_ids");
    if (!ids.isEmpty() && request.get("count").isPresent()) {
      throw value.position().error("\"count:\" and \"device_ids:\" exclude each other");
    }
    List<String> fields = new ArrayList<>();
    field(fields, "driver", request.text("driver").stream().toList());
    field(
        fields, "count", ids.isEmpty() ? List.of(request.text("count").orElse("all")) : List.of());
    field(fields, "device", ids);
    field(fields, "capabilities", capabilities);
    List<String> options = new ArrayList<>();
    request.map("options").forEach((name, setting) -> options.add(name + "=" + setting));
    field(fields, "options", options);
    return String.join(",", fields);
  }

  private static void field(List<String> fields, String key, List<String> values) {
    if (!values.isEmpty()) {
      String field = key + "=" + String.join(",", values);
      fields.add(field.contains(",") ? '"' + field + '"' : field);
    }
  }
}
