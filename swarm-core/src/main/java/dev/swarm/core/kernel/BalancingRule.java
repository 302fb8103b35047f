package dev.swarm.core.kernel;

import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An nftables rule that sends a new connection to a random target.
 *
 * @param protocol the transport protocol to match, such as {@code tcp}; empty for all
 * @param targets at least one: addresses, or with a protocol, pairs like {@code 10.0.0.5 . 80}
 */
public record BalancingRule(String protocol, List<String> targets) {
  private static final Pattern PROTOCOL = Pattern.compile("meta l4proto (tcp|udp|sctp) ");
  private static final Pattern ADDRESS = Pattern.compile("\\d+\\.\\d+\\.\\d+\\.\\d+");
  private static final Pattern ADDRESS_AND_PORT = Pattern.compile(ADDRESS + "(:| \\. )\\d+");

  public BalancingRule {
    targets = List.copyOf(targets);
  }

  /**
   * Returns the rules of a load balancer's chain. The last rule needs no map: when a chain is
   * replaced, a packet that is already in the old chain finds its map empty, and would be refused.
   */
  static List<String> chain(String protocol, List<String> targets) {
    if (targets.isEmpty()) {
      return List.of();
    }
    String toFirst = new BalancingRule(protocol, targets.subList(0, 1)).text();
    return targets.size() == 1
        ? List.of(toFirst)
        : List.of(new BalancingRule(protocol, targets).text(), toFirst);
  }

  /** Returns the rule that has exactly this text, if there is one. */
  public static Optional<BalancingRule> parse(String text) {
    Matcher match = PROTOCOL.matcher(text);
    String protocol = match.lookingAt() ? match.group(1) : "";
    List<String> targets =
        (protocol.isEmpty() ? ADDRESS : ADDRESS_AND_PORT)
            .matcher(text)
            .results()
            .map(MatchResult::group)
            .map(target -> target.replace(":", " . "))
            .toList();
    return Optional.of(new BalancingRule(protocol, targets))
        .filter(rule -> !targets.isEmpty() && rule.text().equals(text));
  }

  /** Returns the comment by which the daemon recognizes the rule in the kernel. */
  public String fingerprint() {
    return NftRuleHasher.of(text());
  }

  private String text() {
    String dnat = protocol.isEmpty() ? "dnat " : "meta l4proto " + protocol + " dnat ";
    if (targets.size() == 1) {
      return dnat + "to " + targets.getFirst().replace(" . ", ":");
    }
    StringBuilder text =
        new StringBuilder(dnat).append(protocol.isEmpty() ? "" : "ip addr . port ");
    text.append("to numgen random mod ").append(targets.size()).append(" map { ");
    for (int i = 0; i < targets.size(); i++) {
      text.append(i == 0 ? "" : ", ").append(i).append(" : ").append(targets.get(i));
    }
    return text.append(" }").toString();
  }
}
