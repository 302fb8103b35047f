package dev.swarm.worker.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes the kernel state that Docker's swarm mode leaves behind if dockerd is killed or stops too
 * slowly. Docker Engine cleans it up only when it enters a swarm again.
 *
 * <ul>
 *   <li>VXLAN devices keep their VXLAN IDs, which this node's networks need.
 *   <li>{@code DOCKER-INGRESS} rules send published ports to a namespace that is gone.
 *   <li>The rules and policies of encrypted networks drop this node's traffic.
 * </ul>
 */
public final class SwarmModeLeftovers {
  /** An overlay's namespace is named after a counter and the start of the network's ID. */
  private static final Pattern OVERLAY_NAMESPACE = Pattern.compile("\\d+-[0-9a-z]+");

  /** The name of a VXLAN device before Docker Engine moves it into its namespace. */
  private static final Pattern HOST_DEVICE = Pattern.compile("vx-\\p{XDigit}{6}-[0-9a-z]{5}");

  private static final Pattern LINK = Pattern.compile("\\d+: ([^:@ ]+)[:@].*");
  private static final String IPSEC_MARK = "0xd0c4e3";

  /** The match for one VXLAN ID, which the mark, accept and drop rules of a network share. */
  private static final Pattern VXLAN_MATCH =
      Pattern.compile("-m (?:u32 --u32|bpf --bytecode) (?:\"[^\"]*\"|\\S+)");

  private static final Pattern POLICY =
      Pattern.compile(
          "(src \\S+ dst \\S+ proto udp dport \\d+) .*dir out .*mark (%s/\\S+) .*"
              .formatted(IPSEC_MARK));

  private final KernelPrograms programs;

  private interface Removal {
    void run() throws IOException;
  }

  public SwarmModeLeftovers(KernelPrograms programs) {
    this.programs = programs;
  }

  /**
   * Removes as much as possible, then throws if any part failed. Docker Engine must not be in a
   * swarm. Blocks.
   *
   * @param execRoot the engine's {@code --exec-root}, which holds its network namespaces
   */
  public void remove(Path execRoot) throws IOException {
    List<Removal> removals = new ArrayList<>();
    for (Path namespace : overlayNamespaces(execRoot.resolve("netns"))) {
      removals.add(() -> removeDevices(List.of("nsenter", "--net=" + namespace, "--"), _ -> true));
    }
    removals.add(() -> removeDevices(List.of(), HOST_DEVICE.asMatchPredicate()));
    removals.add(() -> removeRules("iptables", "nat", SwarmModeLeftovers::isIngressRule));
    removals.add(() -> removeRules("iptables", "filter", SwarmModeLeftovers::isIngressRule));
    removals.add(this::removeEncryption);
    removals.add(this::removeEncryptionTables);
    List<String> failures = new ArrayList<>();
    for (Removal removal : removals) {
      try {
        removal.run();
      } catch (IOException e) {
        failures.add(String.valueOf(e.getMessage()));
      }
    }
    if (!failures.isEmpty()) {
      throw new KernelException(String.join("; ", failures));
    }
  }

  private static List<Path> overlayNamespaces(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .filter(entry -> OVERLAY_NAMESPACE.matcher(entry.getFileName().toString()).matches())
          .sorted()
          .toList();
    }
  }

  private void removeDevices(List<String> prefix, Predicate<String> isLeftover)
      throws KernelException {
    // The listing fails, with no output, for a file whose namespace is already unmounted.
    for (String line : run(prefix, "ip -oneline link show type vxlan").out().lines().toList()) {
      Matcher link = LINK.matcher(line);
      if (link.matches() && isLeftover.test(link.group(1))) {
        require(prefix, "ip link delete dev " + link.group(1));
      }
    }
  }

  private static boolean isIngressRule(String rule) {
    return rule.startsWith("-A DOCKER-INGRESS ") && !rule.endsWith(" -j RETURN");
  }

  private void removeEncryption() throws KernelException {
    removeEncryptionRules("iptables");
    for (String line : run(List.of(), "ip -oneline xfrm policy list").out().lines().toList()) {
      Matcher policy = POLICY.matcher(line.replaceAll("[\\s\\\\]+", " "));
      if (policy.matches()) {
        require(
            List.of(),
            "ip xfrm policy delete %s dir out mark %s"
                .formatted(policy.group(1), policy.group(2).replace("/", " mask ")));
        if (policy.group(1).contains(":")) {
          removeEncryptionRules("ip6tables");
        }
      }
    }
  }

  /** Docker Engine 29 with {@code --firewall-backend=nftables} uses a table instead of rules. */
  private void removeEncryptionTables() throws KernelException {
    for (String table : run(List.of(), "nft list tables").out().lines().toList()) {
      if (table.matches("table ip6? docker-overlay")) {
        require(List.of(), "nft delete " + table);
      }
    }
  }

  private void removeEncryptionRules(String tool) throws KernelException {
    Predicate<String> marks =
        rule -> rule.startsWith("-A OUTPUT ") && rule.contains("-xmark " + IPSEC_MARK + "/");
    List<String> networks =
        new IptablesTable(programs, tool, "mangle")
            .list().orElse(List.of()).stream()
                .filter(marks)
                .flatMap(rule -> VXLAN_MATCH.matcher(rule).results())
                .map(match -> match.group() + " ")
                .toList();
    if (!networks.isEmpty()) {
      // The mark rules go last, because a repeated run needs them to find the others.
      removeRules(
          tool,
          "filter",
          rule -> rule.startsWith("-A INPUT ") && networks.stream().anyMatch(rule::contains));
      removeRules(tool, "mangle", marks);
    }
  }

  private void removeRules(String tool, String name, Predicate<String> isLeftover)
      throws KernelException {
    IptablesTable table = new IptablesTable(programs, tool, name);
    table.apply(
        table.list().orElse(List.of()).stream()
            .filter(isLeftover)
            .map(rule -> rule.replaceFirst("-A", "-D"))
            .toList());
  }

  private void require(List<String> prefix, String command) throws KernelException {
    ProcessResult result = run(prefix, command);
    if (!result.succeeded()) {
      throw new KernelException("'" + command + "' " + result.failure());
    }
  }

  private ProcessResult run(List<String> prefix, String command) throws KernelException {
    return programs.run(Stream.concat(prefix.stream(), Stream.of(command.split(" "))).toList(), "");
  }
}
