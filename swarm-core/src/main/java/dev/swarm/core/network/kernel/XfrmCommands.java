package dev.swarm.core.network.kernel;

import dev.swarm.core.network.kernel.XfrmState.Association;
import dev.swarm.core.network.kernel.XfrmState.Policy;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes input for {@code ip -batch} that changes the kernel's IPsec databases. */
public final class XfrmCommands {
  /** The mark of this daemon's policies, with its mask, as {@code ip} prints it. */
  static final String MARK = Ipsec.MARK + "/0xffffffff";

  private static final String OUTGOING = " dir out mark " + Ipsec.MARK + " mask 0xffffffff";
  private static final Pattern KEY = Pattern.compile("(0x)?\\p{XDigit}{16,}");
  private static final HexFormat HEX = HexFormat.of();

  private XfrmCommands() {}

  /**
   * The commands that turn {@code have} into {@code want}. An association is added before a policy
   * uses it and deleted afterwards, so a key rotation loses no packets.
   *
   * @param keys the key of each association that only {@code want} has
   * @return lines that contain keys, and must not be logged
   */
  static String between(XfrmState have, XfrmState want, Function<Association, byte[]> keys) {
    List<String> lines = new ArrayList<>();
    for (String prefix : without(want.blocked(), have.blocked())) {
      // A higher number is a lower priority than the 0 of the peers' policies.
      lines.add("xfrm policy update " + blockSelector(prefix) + " action block priority 1");
    }
    List<Association> added = without(want.associations(), have.associations());
    List<Association> removed = without(have.associations(), want.associations());
    Set<String> addedIds = added.stream().map(XfrmCommands::id).collect(Collectors.toSet());
    Set<Association> obstacles = new HashSet<>(removed);
    obstacles.addAll(have.unusable());
    obstacles.removeIf(association -> !addedIds.contains(id(association)));
    without(obstacles, Set.of()).forEach(association -> lines.add(delete(association)));
    added.forEach(association -> lines.add(add(association, keys.apply(association))));
    without(want.policies(), have.policies()).forEach(policy -> lines.add(update(policy)));
    Set<String> selectors =
        want.policies().stream().map(XfrmCommands::selector).collect(Collectors.toSet());
    for (Policy policy : without(have.policies(), want.policies())) {
      if (!selectors.contains(selector(policy))) {
        lines.add("xfrm policy delete " + selector(policy));
      }
    }
    removed.stream()
        .filter(association -> !obstacles.contains(association))
        .forEach(association -> lines.add(delete(association)));
    for (String prefix : without(have.blocked(), want.blocked())) {
      lines.add("xfrm policy delete " + blockSelector(prefix));
    }
    return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
  }

  /** Removes keys from an error message of {@code ip}, which can quote its input. */
  public static String redact(String message) {
    return KEY.matcher(message).replaceAll("<key>");
  }

  /** Returns commands that add a dummy association and policy, to test kernel support. */
  static String sample() {
    Association association = new Association(Ipv4.of("192.0.2.1"), Ipv4.of("192.0.2.2"), 256);
    return add(association, new byte[16]) + "\n" + update(new Policy(association, 1)) + "\n";
  }

  private static <T> List<T> without(Set<T> all, Set<T> excluded) {
    return all.stream()
        .filter(element -> !excluded.contains(element))
        .sorted(Comparator.comparing(Object::toString))
        .toList();
  }

  /**
   * Returns the command that adds an association. The SPI is also the GCM salt. There is no replay
   * window, so a peer can restart its sequence numbers.
   */
  private static String add(Association association, byte[] key) {
    return "xfrm state add "
        + template(association)
        + " aead rfc4106(gcm(aes)) 0x"
        + HEX.formatHex(key)
        + HEX.toHexDigits(association.spi())
        + " 64";
  }

  private static String delete(Association association) {
    return "xfrm state delete src " + association.source() + " " + id(association);
  }

  private static String update(Policy policy) {
    return "xfrm policy update " + selector(policy) + " tmpl " + template(policy.association());
  }

  private static String id(Association association) {
    return "dst "
        + association.destination()
        + " proto esp spi 0x"
        + HEX.toHexDigits(association.spi());
  }

  private static String template(Association association) {
    return "src "
        + association.source()
        + " "
        + id(association)
        + " reqid "
        + Ipsec.REQUEST_ID
        + " mode transport";
  }

  private static String selector(Policy policy) {
    return "src "
        + hostPrefix(policy.association().source())
        + " dst "
        + hostPrefix(policy.association().destination())
        + " proto udp dport "
        + policy.port()
        + OUTGOING;
  }

  private static String hostPrefix(IpAddress address) {
    return address + "/" + address.bytes().length * Byte.SIZE;
  }

  private static String blockSelector(String prefix) {
    return "src " + prefix + " dst " + prefix + " proto udp" + OUTGOING;
  }
}
