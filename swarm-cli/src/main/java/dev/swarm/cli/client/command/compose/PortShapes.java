package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.compose.Value.Mapping;
import dev.swarm.cli.client.command.compose.Value.Scalar;
import dev.swarm.cli.client.command.compose.Value.Sequence;
import dev.swarm.cli.client.command.spec.PublishedPorts;
import java.util.ArrayList;
import java.util.List;

/** Validates a Compose service's {@code ports} and converts them to the long syntax. */
final class PortShapes {
  static final ComposeShape PORTS = PortShapes::read;

  private static final int PORT_MAX = 65535;

  private static final Fields LONG =
      new Fields()
          .field("target", PortShapes::number)
          .field("published", PortShapes::number)
          .field("protocol", Shapes.oneOf("tcp", "udp", "sctp"))
          .field("mode", Shapes.oneOf("ingress", "host"))
          .field("host_ip", Shapes.TEXT)
          .silent("name", "app_protocol");

  private PortShapes() {}

  private static Value read(Value value, Notes notes) {
    if (!(value instanceof Sequence list)) {
      throw value.place().error("must be a list, not " + value.noun());
    }
    List<Value> ports = new ArrayList<>();
    for (Value item : list.items()) {
      if (item instanceof Mapping) {
        ports.add(full(item, notes));
      } else {
        ports.addAll(brief((Scalar) Shapes.TEXT.read(item, notes)));
      }
    }
    return new Sequence(list.place(), ports);
  }

  private static Mapping full(Value item, Notes notes) {
    Mapping port = LONG.read(item, notes);
    if (port.get("target").isEmpty()) {
      throw port.place().error("\"target:\" is missing: specify the container port");
    }
    port.scalar("target").ifPresent(target -> range(target, 1));
    port.scalar("published").ifPresent(published -> range(published, 0));
    try {
      return on(port.without("host_ip"), PublishedPorts.address(port.text("host_ip").orElse("")));
    } catch (IllegalArgumentException e) {
      throw port.place().error("\"host_ip:\": " + e.getMessage());
    }
  }

  private static Mapping on(Mapping port, String address) {
    return address.isEmpty() ? port : port.with("host_ip", Scalar.text(port.place(), address));
  }

  private static Value number(Value value, Notes notes) {
    boolean digits = value instanceof Scalar scalar && scalar.text().matches("\\d{1,5}");
    return digits
        ? Scalar.integer(value.place(), Long.parseLong(((Scalar) value).text()))
        : Shapes.INTEGER.read(value, notes);
  }

  private static void range(Scalar port, int least) {
    long number = Long.parseLong(port.text());
    if (number < least || number > PORT_MAX) {
      throw port.place().error(number + " must be between " + least + " and " + PORT_MAX);
    }
  }

  /** Parses the short syntax, {@code [address:][published:]target[/protocol]}, including ranges. */
  private static List<Mapping> brief(Scalar scalar) {
    String text = scalar.text();
    List<Mapping> all = new ArrayList<>();
    try {
      Place place = scalar.place();
      for (var port : PublishedPorts.parse(text)) {
        Mapping mapping =
            Mapping.empty(place)
                .with("mode", Scalar.text(place, port.path("PublishMode").asText()))
                .with("protocol", Scalar.text(place, port.path("Protocol").asText()))
                .with("target", Scalar.integer(place, port.path("TargetPort").asLong()));
        mapping = on(mapping, port.path(PublishedPorts.HOST_IP).asText());
        long number = port.path("PublishedPort").asLong();
        all.add(number == 0 ? mapping : mapping.with("published", Scalar.integer(place, number)));
      }
    } catch (IllegalArgumentException e) {
      throw scalar.place().error("\"" + text + "\": " + e.getMessage());
    }
    return all;
  }
}
