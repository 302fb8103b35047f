package dev.swarm.cli.daemon.api.routes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.HttpBodyCodec;
import dev.swarm.cli.daemon.api.http.QueryFilters;
import dev.swarm.cli.daemon.api.proxy.LocalEngineClient;
import dev.swarm.cli.daemon.api.routes.network.EngineNetworkLookup;
import dev.swarm.cli.daemon.api.routes.network.NetworkIdTranslator;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Shows this node's containers on the read-only socket. It builds each request to the engine
 * itself, and returns only listed fields, so commands and environment values stay hidden.
 */
final class ReadOnlyContainerRoutes {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][\\w.-]*");
  private static final Set<String> FILTERS =
      Set.of("id", "name", "label", "status", "health", "network");

  /** The fields of a list entry or an inspection, as paths in which * stands for any key. */
  private static final List<List<String>> FIELDS =
      Stream.of(
              """
              Id Name Names Image Created Labels Ports Status State Health/Status
              State/Status State/Running State/Paused State/Restarting State/Health/Status
              Config/Hostname Config/Image Config/Labels Config/ExposedPorts
              HostConfig/NetworkMode NetworkSettings/Ports
              NetworkSettings/Networks/*/NetworkID NetworkSettings/Networks/*/Aliases
              NetworkSettings/Networks/*/IPAddress NetworkSettings/Networks/*/IPPrefixLen
              NetworkSettings/Networks/*/GlobalIPv6Address
              """
                  .split("\\s+"))
          .map(path -> List.of(path.split("/")))
          .toList();

  /** Other events, such as those of exec and health checks, quote command lines. */
  private static final Pattern ACTION =
      Pattern.compile(
          "create|start|restart|pause|unpause|rename|stop|die|destroy"
              + "|health_status(: (starting|healthy|unhealthy))?");

  private final LocalEngineClient engine;

  ReadOnlyContainerRoutes(LocalEngineClient engine) {
    this.engine = engine;
  }

  static boolean isShownEvent(String line) {
    JsonNode event = HttpBodyCodec.parse(line);
    return event.path("Type").asText().equals("container")
        && ACTION.matcher(event.path("Action").asText()).matches();
  }

  void list(ApiExchange exchange) throws IOException {
    QueryFilters filters = QueryFilters.of(exchange, FILTERS);
    NetworkIdTranslator ids = networkIds();
    String target =
        "/containers/json?all=%s&filters=%s"
            .formatted(exchange.flag("all"), ids.forEngine(filters).encoded());
    exchange.replyList(engine.get(target).valueStream().toList(), each -> shown(each, ids));
  }

  void inspect(ApiExchange exchange) throws IOException {
    String name = exchange.variable("id");
    if (!NAME.matcher(name).matches()) {
      throw ApiErrorException.notFound("No such container: " + name);
    }
    exchange.reply(200, shown(engine.get("/containers/" + name + "/json"), networkIds()));
  }

  private NetworkIdTranslator networkIds() {
    return new NetworkIdTranslator(new EngineNetworkLookup(engine).swarmInstances());
  }

  private static JsonNode shown(JsonNode container, NetworkIdTranslator ids) {
    ids.translate(container);
    return only(FIELDS, container);
  }

  /** A path that ends here keeps the whole value, unless other paths select parts of an object. */
  private static JsonNode only(List<List<String>> paths, JsonNode value) {
    List<List<String>> longer = paths.stream().filter(path -> !path.isEmpty()).toList();
    if (longer.isEmpty() || !value.isObject()) {
      return longer.size() < paths.size() ? value : NullNode.getInstance();
    }
    ObjectNode kept = JsonNodeFactory.instance.objectNode();
    value.forEachEntry((key, inner) -> {
      List<List<String>> below =
          longer.stream()
              .filter(path -> path.getFirst().equals("*") || path.getFirst().equals(key))
              .map(path -> path.subList(1, path.size()))
              .toList();
      if (!below.isEmpty()) {
        kept.set(key, only(below, inner));
      }
    });
    return kept;
  }
}
