package dev.swarm.core.install.doctor;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Checks whether firewalld, ufw, or a default policy of iptables or nftables blocks the swarm's
 * ports. The result is at most a warning, because the rules are only searched, not evaluated.
 */
public final class FirewallChecks {
  private static final String CHECK = "firewall";
  private static final Pattern PORTS =
      Pattern.compile("(?<![\\w./])(\\d{1,5})(?:[-:](\\d{1,5}))?(?![\\w.])");

  /**
   * A firewall that blocks incoming traffic by default.
   *
   * @param allowed the rules that accept traffic
   * @param open returns the instructions for opening ports
   */
  private record Firewall(
      String name, List<String> allowed, Function<List<SwarmPort>, String> open) {}

  private FirewallChecks() {}

  public static Finding of(Host host, List<SwarmPort> ports) {
    if (!host.isRoot()) {
      return Finding.skipped(
          CHECK, "reading the firewall's rules needs root: run 'swarm doctor' as root");
    }
    Optional<Firewall> found =
        firewalld(host).or(() -> ufw(host)).or(() -> iptables(host)).or(() -> nftables(host));
    if (found.isEmpty()) {
      return Finding.ok(
          CHECK, "found no firewall on this host that blocks incoming traffic by default");
    }
    Firewall firewall = found.get();
    List<SwarmPort> closed =
        ports.stream()
            .filter(port -> firewall.allowed().stream().noneMatch(rule -> covers(rule, port)))
            .toList();
    if (closed.stream().allMatch(port -> port.use() == SwarmPort.Use.GOSSIP)) {
      return Finding.ok(
          CHECK,
          firewall.name()
              + " has rules for the swarm's ports"
              + (closed.isEmpty()
                  ? ""
                  : ", except " + closed + ", which only Docker Engine nodes use"));
    }
    return Finding.warning(
        CHECK,
        firewall.name() + " has no rule that opens " + closed,
        "unless a rule already trusts the other nodes' addresses, "
            + firewall.open().apply(closed)
            + "; encrypted networks also need IP protocol 50 (ESP)");
  }

  private static boolean covers(String rule, SwarmPort port) {
    String other = port.protocol().equals("tcp") ? "udp" : "tcp";
    if (rule.contains(other) && !rule.contains(port.protocol())) {
      return false;
    }
    Matcher range = PORTS.matcher(rule);
    while (range.find()) {
      int first = Integer.parseInt(range.group(1));
      int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
      if (first <= port.number() && port.number() <= last) {
        return true;
      }
    }
    return false;
  }

  private static Optional<Firewall> firewalld(Host host) {
    if (host.output("firewall-cmd", "--state").isEmpty()) {
      return Optional.empty();
    }
    String zone = uplinkZone(host);
    String settings = host.output("firewall-cmd", "--zone=" + zone, "--list-all").orElse("");
    List<String> allowed =
        settings
            .replace("target: ACCEPT", "ports: 1-65535")
            .replace("docker-swarm", "\nports: 2377/tcp 7946 4789/udp\n")
            .lines()
            .map(String::strip)
            .filter(line -> line.startsWith("ports:") || line.endsWith(" accept"))
            .flatMap(line ->
                line.startsWith("ports:") ? Pattern.compile(" ").splitAsStream(line) : line.lines())
            .toList();
    return Optional.of(
        new Firewall(
            "firewalld's zone " + zone,
            allowed,
            closed ->
                "run 'firewall-cmd --permanent --zone=%s %s' and 'firewall-cmd --reload', and keep the UDP port closed to untrusted networks"
                    .formatted(zone, joined(closed, port -> "--add-port=" + port, " "))));
  }

  /** Returns the firewalld zone of the default route's interface. */
  private static String uplinkZone(Host host) {
    return Pattern.compile(" dev (\\S+)")
        .matcher(host.output("ip", "route", "show", "default").orElse(""))
        .results()
        .findFirst()
        .flatMap(
            device -> host.output("firewall-cmd", "--get-zone-of-interface=" + device.group(1)))
        .or(() -> host.output("firewall-cmd", "--get-default-zone"))
        .orElse("public")
        .strip();
  }

  private static Optional<Firewall> ufw(Host host) {
    return host.output("ufw", "status", "verbose")
        .filter(status -> status.contains("Status: active") && !status.contains("allow (incoming)"))
        .map(status ->
            new Firewall(
                "ufw",
                linesWith(status, "ALLOW IN"),
                closed ->
                    "run "
                        + joined(
                            closed,
                            port ->
                                "'ufw allow from NODE_SUBNET to any port %d proto %s'"
                                    .formatted(port.number(), port.protocol()),
                            ", ")));
  }

  private static Optional<Firewall> iptables(Host host) {
    return host.output("iptables", "-S", "INPUT")
        .filter(input ->
            input
                .lines()
                .anyMatch(rule -> rule.matches("-P INPUT DROP|-A INPUT -j (DROP|REJECT).*")))
        .map(input ->
            new Firewall(
                "iptables",
                linesWith(host.output("iptables", "-S").orElse(input), "-j ACCEPT"),
                _ -> "accept these ports from the other nodes in the INPUT chain"));
  }

  private static Optional<Firewall> nftables(Host host) {
    return host.output("nft", "list", "chains")
        .filter(
            chains -> chains.lines().anyMatch(line -> line.matches(".*hook input .*policy drop.*")))
        .flatMap(_ -> host.output("nft", "--terse", "list", "ruleset"))
        .map(rules ->
            new Firewall(
                "nftables",
                linesWith(rules, " accept"),
                _ ->
                    "accept these ports from the other nodes in the input chain whose policy is"
                        + " drop"));
  }

  private static List<String> linesWith(String text, String part) {
    return text.lines().filter(line -> line.contains(part)).toList();
  }

  private static String joined(
      List<SwarmPort> ports, Function<SwarmPort, String> text, String separator) {
    return ports.stream().map(text).collect(Collectors.joining(separator));
  }
}
