package dev.swarm.compose.file;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.yaml.ComposeWarnings;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Rejects the deploy of a file that asks for a restriction that its tasks would not get. A setting
 * that only loosens stays a warning, because stack files rely on Docker ignoring it.
 */
public final class DroppedRestrictions {
  private static final String OPEN_NETWORK_MODES = "|host|bridge|default|nat";

  /** The runtimes that isolate no more than the default. Any other name may be a sandbox. */
  private static final String PLAIN_RUNTIMES =
      "|process|runc|crun|youki|io\\.containerd\\.runc\\.v\\d|nvidia.*|amd|rocm|habana";

  private final ComposeProject project;
  private final BridgeOptions bridges;
  private final List<String> problems = new ArrayList<>();

  private DroppedRestrictions(ComposeProject project) {
    this.project = project;
    bridges = new BridgeOptions(project.tree().child("networks"));
  }

  /** Reports all problems in one {@link ComposeError}. */
  public static void check(ComposeProject project) {
    new DroppedRestrictions(project).run();
  }

  private void run() {
    for (Mapping service : project.services().children()) {
      checkEntries(service);
      if (!project.isProject()) {
        checkStackService(service);
      }
    }
    ComposeObjectConverter.usedNetworks(project.services())
        .forEach(name -> problems.addAll(bridges.unsupported(name)));
    if (!problems.isEmpty()) {
      throw new ComposeError(String.join("\n", problems));
    }
  }

  private void checkEntries(Mapping service) {
    ComposeWarnings warnings = project.loader().shared().warnings;
    Stream.of(service.items("volumes"), ComposeContainerOptionConverter.securityOptions(service))
        .flatMap(List::stream)
        .forEach(entry -> warnings.refusalAt(entry.position()).ifPresent(problems::add));
  }

  /** For a project, {@link ProjectLimits} checks these keys, and the ports get their address. */
  private void checkStackService(Mapping service) {
    if (service.get("network_mode").orElse(null) instanceof Scalar mode
        && ServiceReferences.isReference(mode.text())) {
      problems.add(
          service
              .at("network_mode")
              .describe(
                  "a stack would run the service outside that network; deploy the file with 'swarm"
                      + " compose up'"));
    } else {
      checkValue(service, "network_mode", OPEN_NETWORK_MODES);
    }
    checkValue(service, "runtime", PLAIN_RUNTIMES);
    problems.addAll(bridges.unboundPorts(service));
  }

  private void checkValue(Mapping service, String key, String harmless) {
    if (service.get(key).orElse(null) instanceof Scalar value && !value.text().matches(harmless)) {
      problems.add(service.at(key).describe(ProjectLimits.remedy(key)));
    }
  }
}
