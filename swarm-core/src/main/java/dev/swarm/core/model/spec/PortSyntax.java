package dev.swarm.core.model.spec;

import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.net.Subnet;
import docker.swarmkit.v1.PortConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Parses a published port: {@code 127.0.0.1:8080:80/tcp}, ranges, or {@code target=80,mode=host,…}.
 */
public final class PortSyntax {

  private static final Pattern LONG = Pattern.compile("[\\w-]+=.*");
  private static final String FORM = "[PUBLISHED:]TARGET[/PROTOCOL], as in 8080:80/tcp";

  private record Range(int from, int to) {
    int size() {
      return to - from + 1;
    }
  }

  private PortSyntax() {}

  /** Returns the ports of a value, one for each port of a range. */
  public static List<PortConfig> parse(String text) {
    return LONG.matcher(text).matches() ? List.of(fields(text)) : shorthand(text);
  }

  private static PortConfig fields(String text) {
    String protocol = "tcp";
    String mode = "ingress";
    String address = "";
    int target = 0;
    int published = 0;
    for (String field : TextSplitter.csv(text)) {
      TextSplitter.Pair pair = TextSplitter.pair(field.strip());
      if (!pair.hasValue() || pair.key().isEmpty()) {
        throw new IllegalArgumentException(
            TextSplitter.quoted(field) + " is not KEY=VALUE, as in published=8080,target=80");
      }
      switch (pair.key()) {
        case "protocol" -> protocol = protocol(pair.value());
        case "mode" -> mode = mode(pair.value());
        case "host_ip", "host-ip" -> address = address(pair.value());
        case "target" -> target = port("target", pair.value());
        case "published" -> published = port("published", pair.value());
        default ->
            throw new IllegalArgumentException(
                "unknown option "
                    + TextSplitter.quoted(pair.key())
                    + "; valid options are target, published, protocol, mode and host_ip");
      }
    }
    if (target == 0) {
      throw new IllegalArgumentException("target=PORT is missing");
    }
    return config(protocol, target, published, mode, address);
  }

  /**
   * Validates the IP address of a published port and strips IPv6 brackets. Returns an empty string
   * for the wildcard address.
   */
  public static String address(String text) {
    String address = text.replaceFirst("^\\[(.*)]$", "$1");
    if (HostAddresses.isAll(address)) {
      return "";
    }
    if (Subnet.address(address).isEmpty()) {
      throw new IllegalArgumentException(
          "the host address must be an IP address, as in 127.0.0.1:8080:80, not "
              + TextSplitter.quoted(text));
    }
    return address;
  }

  private static String protocol(String text) {
    String protocol = text.toLowerCase(Locale.ROOT);
    if (!List.of("tcp", "udp", "sctp").contains(protocol)) {
      throw new IllegalArgumentException(
          "the protocol must be tcp, udp or sctp, not " + TextSplitter.quoted(text));
    }
    return protocol;
  }

  private static String mode(String mode) {
    if (!mode.equals("host") && !mode.equals("ingress")) {
      throw new IllegalArgumentException(
          "mode must be host or ingress, not " + TextSplitter.quoted(mode));
    }
    return mode;
  }

  private static int port(String field, String text) {
    try {
      return NumberParser.port(text, 0);
    } catch (InvalidValueException e) {
      throw new IllegalArgumentException(field + " must be " + e.getMessage(), e);
    }
  }

  private static List<PortConfig> shorthand(String text) {
    int slash = text.indexOf('/');
    String protocol = slash < 0 ? "tcp" : protocol(text.substring(slash + 1));
    String numbers = slash < 0 ? text : text.substring(0, slash);
    int addressEnd = numbers.lastIndexOf(':', numbers.lastIndexOf(':') - 1);
    String address = addressEnd < 0 ? "" : address(numbers.substring(0, addressEnd));
    String[] parts = numbers.substring(addressEnd + 1).split(":", -1);
    Range target = range(parts[parts.length - 1]);
    Range published = parts.length == 1 || parts[0].isEmpty() ? new Range(0, 0) : range(parts[0]);
    boolean chosen = published.to() > 0;
    if (chosen && target.size() > 1 && target.size() != published.size()) {
      throw new IllegalArgumentException(
          "the ranges " + parts[0] + " and " + parts[1] + " must have the same length");
    }
    List<PortConfig> ports = new ArrayList<>();
    for (int i = 0; i < Math.max(target.size(), published.size()); i++) {
      ports.add(
          config(
              protocol,
              target.size() > 1 ? target.from() + i : target.from(),
              chosen ? published.from() + i : 0,
              "ingress",
              address));
    }
    return ports;
  }

  private static Range range(String text) {
    int dash = text.indexOf('-');
    int from = number(dash < 0 ? text : text.substring(0, dash));
    int to = dash < 0 ? from : number(text.substring(dash + 1));
    if (to < from) {
      throw new IllegalArgumentException("the range " + text + " ends before it begins");
    }
    return new Range(from, to);
  }

  private static int number(String text) {
    if (!text.matches("[0-9]{1,18}")) {
      throw new IllegalArgumentException("write " + FORM);
    }
    long port = Long.parseLong(text);
    if (port < 1 || port > NumberParser.PORT_MAX) {
      throw new IllegalArgumentException(
          "a port must be a number from 1 to "
              + NumberParser.PORT_MAX
              + ", but "
              + text
              + " is out of range");
    }
    return (int) port;
  }

  private static PortConfig config(
      String protocol, int target, int published, String mode, String address) {
    return PortConfig.newBuilder()
        .setProtocol(PortConfig.Protocol.valueOf(protocol.toUpperCase(Locale.ROOT)))
        .setTargetPort(target)
        .setPublishedPort(published)
        .setPublishMode(PortConfig.PublishMode.valueOf(mode.toUpperCase(Locale.ROOT)))
        .setHostIp(address)
        .build();
  }
}
