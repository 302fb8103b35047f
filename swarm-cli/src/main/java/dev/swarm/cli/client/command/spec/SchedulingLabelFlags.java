package dev.swarm.cli.client.command.spec;

import static dev.swarm.cli.terminal.Flag.list;
import static dev.swarm.cli.terminal.Flag.toggle;
import static dev.swarm.cli.terminal.Flag.value;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.file.SeccompProfileReader;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.DeviceMapping;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.GpuRequest;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.model.spec.Sidecar;
import docker.swarmkit.v1.Annotations;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Declares and applies the service flags for placement rules, sidecars and container options, which
 * are stored as service labels.
 */
final class SchedulingLabelFlags {
  private static final String NO_GPUS = "none";
  private static final String OPT_IN = "; the node must allow it";

  private final ParsedFlags parsedFlags;
  private final Annotations.Builder spec;

  private SchedulingLabelFlags(ParsedFlags parsedFlags, Annotations.Builder spec) {
    this.parsedFlags = parsedFlags;
    this.spec = spec;
  }

  static List<Flag> common() {
    return List.of(
        list("gpus", "gpu-request", "GPUs for each task (\"all\", \"2\", \"none\")" + OPT_IN)
            .notEmpty(),
        toggle("privileged", "Run privileged containers" + OPT_IN),
        value("shm-size", "bytes", "Size of /dev/shm (\"256m\", 0 for the engine's default)"),
        value("sidecar-of", "service", "Run beside each task of this service (\"\" for none)"),
        value(
            "sidecar-shares",
            "list",
            "Namespaces that a sidecar joins: \"network\" (default), \"pid\", \"ipc\", or \"\" for"
                + " none"));
  }

  static List<Flag> create() {
    return List.of(
        list("conflicts", "glob", "Never share a node with matching services (\"db*\")").notEmpty(),
        list("domain", "route", "Serve over HTTPS through the proxy (\"shop.example.com:8000\")")
            .notEmpty(),
        list("device", "list", "Host device for the containers (\"/dev/fuse\")" + OPT_IN)
            .notEmpty(),
        list(
                "security-opt",
                "list",
                "Security option (\"no-new-privileges\"); the node must allow any other")
            .notEmpty(),
        list("with", "service", "Run only on nodes that have a task of this service").notEmpty());
  }

  static List<Flag> update() {
    return Stream.of(
            list("conflicts-add", "glob", "Never share a node with matching services (\"db*\")"),
            list("conflicts-rm", "glob", "Remove a --conflicts pattern"),
            list(
                "domain-add",
                "route",
                "Serve over HTTPS through the proxy (\"shop.example.com:8000\")"),
            list("domain-rm", "route", "Remove a domain, or one of its routes"),
            list("device-add", "list", "Add a host device (\"/dev/fuse\")" + OPT_IN),
            list("device-rm", "list", "Remove a device by its path on the host"),
            list("security-opt-add", "list", "Add a security option (\"no-new-privileges\")"),
            list("security-opt-rm", "list", "Remove a security option by its key (\"seccomp\")"),
            list("with-add", "service", "Run only on nodes that have a task of this service"),
            list("with-rm", "service", "Remove a --with rule"))
        .map(Flag::notEmpty)
        .toList();
  }

  /** Writes the flags of {@code service create} or {@code service update} into the labels. */
  static void apply(ParsedFlags parsedFlags, Annotations.Builder spec) {
    SchedulingLabelFlags flags = new SchedulingLabelFlags(parsedFlags, spec);
    flags.rule("conflicts", PlacementRules.CONFLICTS_LABEL);
    flags.rule("with", PlacementRules.WITH_LABEL);
    flags.sidecar();
    flags.rule("domain", DomainRoute.LABEL);
    flags.edit("device", ContainerOption.DEVICES, SchedulingLabelFlags::device);
    flags.edit(
        "security-opt",
        ContainerOption.SECURITY_OPT,
        text -> SeccompProfileReader.securityOption(text, Path.of("")));
    parsedFlags
        .value("shm-size", NumberParser::bytes)
        .ifPresent(bytes -> flags.set(ContainerOption.SHM_SIZE, ContainerOption.sizeText(bytes)));
    if (parsedFlags.has("privileged")) {
      flags.set(ContainerOption.PRIVILEGED, parsedFlags.on("privileged") ? "true" : "");
    }
    if (parsedFlags.has("gpus")) {
      List<String> requests =
          parsedFlags.all("gpus").equals(List.of(NO_GPUS))
              ? List.of()
              : parsedFlags.values("gpus", SchedulingLabelFlags::gpus);
      flags.set(ContainerOption.GPUS, ContainerOption.GPUS.join(requests));
    }
  }

  private void sidecar() {
    Optional<String> owner = parsedFlags.value("sidecar-of", String::strip);
    owner.ifPresent(name -> setLabel(spec, Sidecar.OWNER_LABEL, name));
    if (owner.filter(String::isEmpty).isPresent()) {
      spec.removeLabels(Sidecar.SHARES_LABEL);
    }
    Optional<String> shares = parsedFlags.value("sidecar-shares", String::strip);
    if (shares.isEmpty()) {
      return;
    }
    if (!spec.containsLabels(Sidecar.OWNER_LABEL)) {
      throw UsageError.conflict("--sidecar-shares needs --sidecar-of");
    }
    spec.putLabels(Sidecar.SHARES_LABEL, shares.get());
  }

  private static String device(String text) {
    DeviceMapping.parse(text);
    return text;
  }

  private static String gpus(String text) {
    GpuRequest.parse(text);
    return text;
  }

  private void rule(String name, String label) {
    ListFlag flag = new ListFlag(parsedFlags, name);
    if (flag.isGiven()) {
      Set<String> entries = new LinkedHashSet<>(names(List.of(spec.getLabelsOrDefault(label, ""))));
      // Only a domain's entry can continue with a path or a port.
      names(flag.removed())
          .forEach(start ->
              entries.removeIf(entry ->
                  entry.equals(start)
                      || entry.startsWith(start + "/")
                      || entry.startsWith(start + ":")));
      entries.addAll(names(flag.added()));
      setLabel(spec, label, String.join(",", entries));
    }
  }

  private static List<String> names(List<String> lists) {
    return lists.stream()
        .flatMap(list -> Stream.of(list.split(",")))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .toList();
  }

  private void edit(String name, ContainerOption option, Function<String, String> reader) {
    ListFlag flag = new ListFlag(parsedFlags, name);
    if (flag.isGiven()) {
      Set<String> entries =
          new LinkedHashSet<>(option.split(spec.getLabelsOrDefault(option.label(), "")));
      flag.removed().forEach(start -> entries.removeIf(entry -> startsWithFields(entry, start)));
      entries.addAll(flag.added(reader));
      set(option, option.join(List.copyOf(entries)));
    }
  }

  /** Whether {@code start} is the whole entry or its first fields, which = and : separate. */
  private static boolean startsWithFields(String entry, String start) {
    return (entry.replace('=', ':') + ":").startsWith(start.replace('=', ':') + ":");
  }

  private void set(ContainerOption option, String value) {
    spec.removeLabels(option.deferredLabel());
    setLabel(spec, option.label(), value);
  }

  /** Sets a label, or removes it if the value is empty. */
  static void setLabel(Annotations.Builder spec, String label, String value) {
    if (value.isEmpty()) {
      spec.removeLabels(label);
    } else {
      spec.putLabels(label, value);
    }
  }
}
