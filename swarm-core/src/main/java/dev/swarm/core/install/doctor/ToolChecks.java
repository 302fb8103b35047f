package dev.swarm.core.install.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that {@code ip}, {@code nft} and the other networking tools are installed and recent
 * enough.
 */
public final class ToolChecks {
  private static final String CHECK = "tools";
  private static final SoftwareVersion ANY = new SoftwareVersion(0, 0, 0);

  private record Tool(
      String command, String versionFlag, String debianPackage, SoftwareVersion oldest) {}

  private static final List<Tool> TOOLS =
      List.of(
          new Tool("ip", "-V", "iproute2", new SoftwareVersion(5, 15, 0)),
          new Tool("nft", "--version", "nftables", new SoftwareVersion(1, 0, 2)),
          new Tool("conntrack", "--version", "conntrack", new SoftwareVersion(1, 4, 6)),
          new Tool("sysctl", "--version", "procps", ANY),
          new Tool("nsenter", "--version", "util-linux", ANY));

  private ToolChecks() {}

  public static List<Finding> of(Host host) {
    List<Finding> problems = new ArrayList<>();
    List<String> found = new ArrayList<>();
    for (Tool tool : TOOLS) {
      Optional<Host.Output> output = host.run(List.of(tool.command(), tool.versionFlag()), "");
      Optional<SoftwareVersion> version =
          output.flatMap(result -> SoftwareVersion.in(result.text().split(", libbpf", 2)[0]));
      found.add(tool.command() + version.map(known -> " " + known).orElse(""));
      problem(tool, output, version).ifPresent(problems::add);
    }
    return problems.isEmpty() ? List.of(Finding.ok(CHECK, String.join(", ", found))) : problems;
  }

  private static Optional<Finding> problem(
      Tool tool, Optional<Host.Output> output, Optional<SoftwareVersion> version) {
    if (output.isEmpty()) {
      return Optional.of(
          Finding.failed(
              CHECK,
              "the command " + tool.command() + " is not installed",
              "run 'apt install " + tool.debianPackage() + "' or your distribution's equivalent"));
    }
    if (tool.oldest().equals(ANY)) {
      return Optional.empty(); // BusyBox's versions of these commands lack the flag.
    }
    if (!output.get().succeeded()) {
      return Optional.of(
          Finding.failed(
              CHECK,
              "'%s %s' failed with exit code %d"
                  .formatted(tool.command(), tool.versionFlag(), output.get().exitCode()),
              "reinstall the package " + tool.debianPackage()));
    }
    // Before version 5.8, iproute2 prints only a date.
    if (version.isEmpty() || version.get().isBefore(tool.oldest())) {
      return Optional.of(
          Finding.warning(
              CHECK,
              "%s is older than %s, the oldest supported version"
                  .formatted(tool.command(), tool.oldest()),
              "upgrade the package " + tool.debianPackage()));
    }
    return Optional.empty();
  }
}
