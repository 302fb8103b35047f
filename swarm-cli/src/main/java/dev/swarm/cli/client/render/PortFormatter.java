package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Formats published ports as one line. */
final class PortFormatter {
  private record PortRange(
      String host,
      String protocol,
      long published,
      long publishedEnd,
      long target,
      long targetEnd) {
    /** Returns whether {@code port} can be printed as part of this port range. */
    boolean canMerge(PortRange port) {
      boolean targetsAreRange = targetEnd != target;
      return host.equals(port.host)
          && protocol.equals(port.protocol)
          && port.published - publishedEnd <= 1
          && port.target >= target
          && port.target - targetEnd <= 1
          && !(targetsAreRange && port.target <= targetEnd);
    }

    PortRange merge(PortRange port) {
      return new PortRange(host, protocol, published, port.published, target, port.target);
    }

    String text() {
      return host
          + ":"
          + range(published, publishedEnd)
          + "->"
          + range(target, targetEnd)
          + "/"
          + protocol;
    }

    private static String range(long from, long to) {
      return to > from ? from + "-" + to : Long.toString(from);
    }
  }

  private PortFormatter() {}

  /** Formats a service's ingress ports and merges adjacent ones: {@code *:80-81->80-81/tcp}. */
  static String ofService(JsonNode ports) {
    List<PortRange> all = new ArrayList<>();
    for (JsonNode port : ports) {
      if (!port.path("PublishMode").asText().equals("host")) {
        all.add(span(port));
      }
    }
    all.sort(
        Comparator.comparing(PortRange::protocol)
            .thenComparing(PortRange::host)
            .thenComparingLong(PortRange::published));
    List<String> spans = new ArrayList<>();
    PortRange open = null;
    for (PortRange port : all) {
      if (open != null && open.canMerge(port)) {
        open = open.merge(port);
        continue;
      }
      if (open != null) {
        spans.add(open.text());
      }
      open = port;
    }
    if (open != null) {
      spans.add(open.text());
    }
    return String.join(", ", spans);
  }

  /** Formats the ports that a task publishes on its host. */
  static String ofTask(JsonNode ports) {
    List<String> texts = new ArrayList<>();
    for (JsonNode port : ports) {
      texts.add(span(port).text());
    }
    return String.join(",", texts);
  }

  private static PortRange span(JsonNode port) {
    long published = port.path("PublishedPort").asLong();
    long target = port.path("TargetPort").asLong();
    String address = port.path("HostIP").asText();
    String host = address.isEmpty() ? "*" : address.contains(":") ? "[" + address + "]" : address;
    return new PortRange(
        host, port.path("Protocol").asText("tcp"), published, published, target, target);
  }
}
