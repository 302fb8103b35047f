package dev.swarm.core.network.kernel;

import dev.swarm.core.network.kernel.XfrmState.Association;
import dev.swarm.core.network.kernel.XfrmState.Policy;
import dev.swarm.core.network.view.IpAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Parses the kernel's IPsec databases from {@code ip xfrm}, which has no JSON output. */
public final class XfrmListing {
  /**
   * The commands that list states and policies. They run separately, because a listing ends an
   * {@code ip} batch.
   */
  public static final List<List<String>> COMMANDS =
      List.of(
          List.of("ip", "-oneline", "xfrm", "state", "list", "nokeys"),
          List.of("ip", "-oneline", "xfrm", "policy", "list"));

  private static final String DOCKER_REQUEST_ID = Integer.toString(0xd0c4e3);

  private XfrmListing() {}

  /** Parses the output of {@link #COMMANDS}, ignoring entries of other programs such as a VPN. */
  public static XfrmState parse(String listing) {
    Set<Association> associations = new HashSet<>();
    Set<Association> unusable = new HashSet<>();
    Set<Policy> policies = new HashSet<>();
    Set<String> blocked = new HashSet<>();
    for (String line : listing.lines().toList()) {
      List<String> words = List.of(line.split("[\\s\\\\]+", -1));
      String requestId = after("reqid", words);
      if (after("dir", words).equals("out") && after("mark", words).equals(XfrmCommands.MARK)) {
        if (after("action", words).equals("block")) {
          blocked.add(after("dst", words));
        } else {
          policy(words).ifPresent(policies::add);
        }
      } else if (words.contains("replay-window")) {
        boolean own = requestId.equals(Integer.toString(Ipsec.REQUEST_ID));
        if (own || requestId.equals(DOCKER_REQUEST_ID)) {
          association(words)
              .ifPresent((own && words.contains("aead") ? associations : unusable)::add);
        }
      }
    }
    return new XfrmState(associations, unusable, policies, blocked);
  }

  private static Optional<Policy> policy(List<String> words) {
    String port = after("dport", words);
    return port.matches("\\d{1,5}")
        ? association(words).map(template -> new Policy(template, Integer.parseInt(port)))
        : Optional.empty();
  }

  private static Optional<Association> association(List<String> words) {
    Optional<IpAddress> source = address(after("src", words));
    Optional<IpAddress> destination = address(after("dst", words));
    String spi = after("spi", words);
    return source.isPresent() && destination.isPresent() && spi.matches("0x\\p{XDigit}{1,8}")
        ? Optional.of(new Association(source.get(), destination.get(), Long.decode(spi).intValue()))
        : Optional.empty();
  }

  private static Optional<IpAddress> address(String prefix) {
    return IpAddress.parse(prefix.split("/", -1)[0]);
  }

  private static String after(String keyword, List<String> words) {
    int index = words.indexOf(keyword);
    return index < 0 || index + 1 == words.size() ? "" : words.get(index + 1);
  }
}
