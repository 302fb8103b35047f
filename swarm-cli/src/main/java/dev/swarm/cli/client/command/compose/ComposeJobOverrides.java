package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.project.ProjectJob;
import dev.swarm.core.base.template.Template;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.model.spec.PortSyntax;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The flags of {@code swarm compose run} that make a job differ from its service. */
final class ComposeJobOverrides {
  private final ParsedFlags flags;
  private final List<String> command;
  private final Optional<List<String>> entrypoint;
  private final Map<String, String> variables;
  private final List<PortConfig> ports;

  /** Reads the flags, so that an invalid value is rejected before anything is deployed. */
  ComposeJobOverrides(ParsedFlags flags, List<String> command, Map<String, String> environment)
      throws IOException {
    if (flags.on("service-ports") && flags.has("publish")) {
      throw UsageError.conflict("--service-ports conflicts with --publish");
    }
    this.flags = flags;
    this.command = command;
    entrypoint = flags.value("entrypoint", TextSplitter::words);
    ports = flags.values("publish", PortSyntax::parse).stream().flatMap(List::stream).toList();
    variables =
        new LinkedHashMap<>(
            ProjectJob.variables(flags.values("env-from-file", Path::of), environment));
    for (TextSplitter.Pair pair : flags.values("env", TextSplitter::pair)) {
      String value = pair.hasValue() ? pair.value() : environment.get(pair.key());
      if (value != null) {
        variables.put(pair.key(), value);
      }
    }
  }

  static List<Flag> flags() {
    return List.of(
        Flag.list("cap-add", "capability", "Add a Linux capability"),
        Flag.list("cap-drop", "capability", "Drop a Linux capability"),
        Flag.value("entrypoint", "command", "Override the service's entrypoint"),
        Flag.list("env", "NAME=VALUE", "Set a variable").withLetter('e'),
        Flag.list("env-from-file", "file", "Set the variables in this file"),
        Flag.list("label", "NAME=VALUE", "Set a label on the container").withLetter('l'),
        Flag.value("name", "name", "Name the job PROJECT_NAME").notEmpty(),
        Flag.list(
            "publish", "PUBLISHED:TARGET", "Publish a port (also -p, if the value has a colon)"),
        Flag.toggle("service-ports", "Publish the service's ports, if it is not deployed")
            .withLetter('P'),
        Flag.toggle("use-aliases", "Give the job the service's DNS names"),
        Flag.value("user", "user", "Run as this user").withLetter('u'),
        Flag.value("workdir", "directory", "Run in this directory").withLetter('w'));
  }

  void applyTo(ServiceSpec.Builder job, ServiceSpec service) {
    if (flags.on("use-aliases")) {
      for (int i = 0; i < service.getTask().getNetworksCount(); i++) {
        job.getTaskBuilder()
            .getNetworksBuilder(i)
            .addAllAliases(service.getTask().getNetworks(i).getAliasesList());
      }
    }
    if (flags.has("name")) {
      ProjectJob.rename(job, service, flags.text("name"));
    }
    for (PortConfig port :
        flags.on("service-ports") ? service.getEndpoint().getPortsList() : ports) {
      job.getEndpointBuilder().addPorts(port);
    }
    ContainerSpec.Builder container = job.getTaskBuilder().getContainerBuilder();
    setCommand(container);
    setCapabilities(container);
    List<String> others =
        container.getEnvList().stream()
            .filter(old -> !variables.containsKey(TextSplitter.pair(old).key()))
            .toList();
    container.clearEnv().addAllEnv(others);
    variables.forEach((name, value) -> container.addEnv(name + "=" + Template.literal(value)));
    container.putAllLabels(TextSplitter.map(flags.all("label")));
    flags.value("user", user -> user).ifPresent(container::setUser);
    flags.value("workdir", directory -> directory).ifPresent(container::setDir);
  }

  private void setCommand(ContainerSpec.Builder container) {
    if (entrypoint.isPresent()) {
      List<String> words = entrypoint.get();
      // A spec cannot clear the image's entrypoint. For an empty --entrypoint, the command
      // therefore takes the entrypoint's place.
      container
          .clearArgs()
          .clearCommand()
          .addAllCommand(words.isEmpty() ? command : words)
          .addAllArgs(words.isEmpty() ? List.of() : command);
    } else if (!command.isEmpty()) {
      container.clearArgs().addAllArgs(command);
    }
  }

  private void setCapabilities(ContainerSpec.Builder container) {
    List<String> dropped = flags.values("cap-drop", ComposeJobOverrides::capability);
    // Removes the dropped capabilities from the service's added ones, because the engine grants a
    // capability that is in both lists.
    List<String> kept =
        container.getCapabilityAddList().stream()
            .filter(name -> !dropped.contains(capability(name)))
            .toList();
    container
        .clearCapabilityAdd()
        .addAllCapabilityAdd(kept)
        .addAllCapabilityAdd(flags.values("cap-add", ComposeJobOverrides::capability))
        .addAllCapabilityDrop(dropped);
  }

  private static String capability(String name) {
    String upper = name.toUpperCase(Locale.ROOT);
    return upper.equals("ALL") || upper.startsWith("CAP_") ? upper : "CAP_" + upper;
  }
}
