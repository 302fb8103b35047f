package dev.swarm.compose.file;

import dev.swarm.compose.yaml.ComposeSchema;
import dev.swarm.compose.yaml.ComposeValueSchemas;
import dev.swarm.compose.yaml.ComposeWarnings;
import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.YamlMappingSchema;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.core.model.spec.PortSyntax;
import docker.swarmkit.v1.PortConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Validates a Compose service's {@code ports} and converts them to the long syntax. */
final class ComposePortSchema {
  static final ComposeSchema PORTS = ComposePortSchema::read;

  private static final int PORT_MAX = 65535;

  /** Limits the expansion of ranges to every port number of all three protocols. */
  private static final int PORTS_MAX = 3 * PORT_MAX;

  private static final YamlMappingSchema LONG =
      new YamlMappingSchema()
          .field("target", ComposePortSchema::number)
          .field("published", ComposePortSchema::number)
          .field("protocol", ComposeValueSchemas.oneOf("tcp", "udp", "sctp"))
          .field("mode", ComposeValueSchemas.oneOf("ingress", "host"))
          .field("host_ip", ComposeValueSchemas.TEXT)
          .ignored("name", "app_protocol");

  private ComposePortSchema() {}

  private static YamlValue read(YamlValue yamlValue, ComposeWarnings composeWarnings) {
    if (!(yamlValue instanceof Sequence list)) {
      throw yamlValue.position().error("must be a list, not " + yamlValue.typeName());
    }
    List<YamlValue> ports = new ArrayList<>();
    for (YamlValue item : list.items()) {
      if (item instanceof Mapping port) {
        eachPublished(port).forEach(each -> ports.add(longSyntax(each, composeWarnings)));
      } else {
        ports.addAll(shortSyntax((Scalar) ComposeValueSchemas.TEXT.read(item, composeWarnings)));
      }
      checkCount(ports.size(), item.position());
    }
    return new Sequence(list.position(), ports);
  }

  /** As in the short syntax, a range publishes all its ports. An empty value publishes any. */
  private static List<Mapping> eachPublished(Mapping port) {
    if (!(port.entries().get("published") instanceof Scalar published)
        || !published.text().matches("|\\d+-\\d+")) {
      return List.of(port);
    }
    return published.text().isEmpty()
        ? List.of(port.without("published"))
        : shortSyntax(Scalar.text(published.position(), published.text() + ":1")).stream()
            .map(each -> port.with("published", each.get("published").orElseThrow()))
            .toList();
  }

  static void checkCount(int ports, SourcePosition position) {
    if (ports > PORTS_MAX) {
      throw position.error("the file has too many ports; publish smaller ranges");
    }
  }

  private static Mapping longSyntax(YamlValue item, ComposeWarnings composeWarnings) {
    Mapping port = LONG.read(item, composeWarnings);
    if (port.get("target").isEmpty()) {
      throw port.position().error("\"target:\" is missing: specify the container port");
    }
    port.scalar("target").ifPresent(target -> range(target, 1));
    port.scalar("published").ifPresent(published -> range(published, 0));
    try {
      String written = port.text("host_ip").orElse("");
      return on(port.without("host_ip"), PortSyntax.address(written), !written.isEmpty());
    } catch (IllegalArgumentException e) {
      throw port.at("host_ip").error(String.valueOf(e.getMessage()));
    }
  }

  /** Keeps a wildcard that the file states, because it overrides a network's default address. */
  private static Mapping on(Mapping port, String address, boolean stated) {
    String kept = address.isEmpty() && stated ? HostAddresses.ALL : address;
    return kept.isEmpty() ? port : port.with("host_ip", Scalar.text(port.position(), kept));
  }

  private static YamlValue number(YamlValue yamlValue, ComposeWarnings composeWarnings) {
    boolean digits = yamlValue instanceof Scalar scalar && scalar.text().matches("\\d{1,5}");
    return digits
        ? Scalar.integer(yamlValue.position(), Long.parseLong(((Scalar) yamlValue).text()))
        : ComposeValueSchemas.INTEGER.read(yamlValue, composeWarnings);
  }

  private static void range(Scalar port, int least) {
    long number = Long.parseLong(port.text());
    if (number < least || number > PORT_MAX) {
      throw port.position().error(number + " must be between " + least + " and " + PORT_MAX);
    }
  }

  /** Parses the short syntax, {@code [address:][published:]target[/protocol]}, including ranges. */
  private static List<Mapping> shortSyntax(Scalar scalar) {
    String text = scalar.text();
    List<Mapping> all = new ArrayList<>();
    try {
      SourcePosition sourcePosition = scalar.position();
      for (PortConfig port : PortSyntax.parse(text)) {
        Mapping mapping =
            Mapping.empty(sourcePosition)
                .with(
                    "mode",
                    Scalar.text(
                        sourcePosition, port.getPublishMode().name().toLowerCase(Locale.ROOT)))
                .with(
                    "protocol",
                    Scalar.text(sourcePosition, port.getProtocol().name().toLowerCase(Locale.ROOT)))
                .with("target", Scalar.integer(sourcePosition, port.getTargetPort()));
        mapping = on(mapping, port.getHostIp(), text.matches(".+:.*:.+"));
        long number = port.getPublishedPort();
        all.add(
            number == 0
                ? mapping
                : mapping.with("published", Scalar.integer(sourcePosition, number)));
      }
    } catch (IllegalArgumentException e) {
      throw scalar.position().error("\"" + text + "\": " + e.getMessage());
    }
    return all;
  }
}
