package dev.swarm.worker.network.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.spec.HostAddresses;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.core.network.view.PublishedPort.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A request from the container engine to the network plugin. The helper methods validate each field
 * that they read.
 *
 * @param fields the request's JSON object, not validated
 */
record PluginRequest(JsonNode fields) {
  /** The key of the driver options that users set with {@code --opt}. */
  private static final String GENERIC = "com.docker.network.generic";

  private static final String PORT_MAP = "com.docker.network.portmap";

  private static final Pattern ID = Pattern.compile("[A-Za-z0-9]{9,128}");
  private static final int TEXT_LENGTH_MAX = 256;
  private static final int PORTS_MAX = 4096;
  private static final int PORT_MAX = 65535;

  String id(String name) {
    String id = text(fields, name);
    if (!ID.matcher(id).matches()) {
      throw new PluginCallException(name + " is not a valid Docker Engine ID");
    }
    return id;
  }

  String text(String name) {
    return text(fields, name);
  }

  /** Returns a network's {@code --opt} value, or an empty string if it is absent. */
  String option(String name) {
    return text(fields.path("Options").path(GENERIC), name);
  }

  static String text(JsonNode in, String name) {
    JsonNode value = in.path(name);
    if (value.isMissingNode() || value.isNull()) {
      return "";
    }
    if (!value.isTextual() || value.textValue().length() > TEXT_LENGTH_MAX) {
      throw new PluginCallException(
          name + " must be a string of up to " + TEXT_LENGTH_MAX + " characters");
    }
    return value.textValue();
  }

  static Ipv4Prefix prefix(String name, String text) {
    return Ipv4Prefix.parse(text)
        .orElseThrow(() ->
            new PluginCallException(
                name + " must be an IPv4 address in CIDR notation, like 10.0.1.5/24, not " + text));
  }

  List<PublishedPort> ports() {
    JsonNode map = fields.path("Options").path(PORT_MAP);
    if (map.size() > PORTS_MAX) {
      throw new PluginCallException(
          "a container can publish at most " + PORTS_MAX + " ports on a network");
    }
    List<PublishedPort> ports = new ArrayList<>();
    for (JsonNode port : map) {
      String host = text(port, "HostIP");
      Optional<Ipv4> address = HostAddresses.isAll(host) ? Optional.empty() : Ipv4.parse(host);
      if (address.isEmpty() && !HostAddresses.isAll(host)) {
        throw new PluginCallException(
            "a port on the ingress network needs an IPv4 host address or none, not " + host);
      }
      int published = number(port, "HostPort", 0);
      int end = number(port, "HostPortEnd", 0);
      if (end != 0 && end != published) {
        throw new PluginCallException(
            "ports on the ingress network must be published individually, not as a range");
      }
      ports.add(new PublishedPort(transport(port), published, number(port, "Port", 1), address));
    }
    return List.copyOf(ports);
  }

  private static int number(JsonNode in, String name, int min) {
    int port = in.path(name).asInt(0);
    if (port < min || port > PORT_MAX) {
      throw new PluginCallException(name + " must be " + min + " to " + PORT_MAX + ", not " + port);
    }
    return port;
  }

  private static Transport transport(JsonNode port) {
    int protocol = port.path("Proto").asInt();
    return switch (protocol) {
      case 6 -> Transport.TCP;
      case 17 -> Transport.UDP;
      case 132 -> Transport.SCTP;
      default ->
          throw new PluginCallException(
              "a port's protocol must be TCP, UDP or SCTP, not protocol " + protocol);
    };
  }
}
