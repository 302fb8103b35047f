package dev.swarm.cli.node.engineapi.routes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.node.engineapi.http.ApiRejection;
import dev.swarm.cli.node.engineapi.http.Exchange;
import dev.swarm.cli.node.engineapi.proxy.InnerEngine;
import dev.swarm.core.names.ContainerDns;
import dev.swarm.core.network.Ipv4;
import dev.swarm.worker.api.AttachmentRequest;
import dev.swarm.worker.api.ContainerAttachment;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.network.names.DnsDefaults;
import dev.swarm.worker.network.plugin.EngineEndpoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Attaches standalone containers to attachable swarm networks. On container create and network
 * connect, it allocates an attachment from the swarm and writes it into the request to the engine.
 * Requests for other networks are proxied unchanged.
 */
final class PlaceRoutes {
  private static final Set<String> ENGINES_OWN =
      Set.of("", "bridge", "default", "host", "nat", "none");

  private static final String ENDPOINTS = "/NetworkingConfig/EndpointsConfig";
  private static final int UNAVAILABLE = 503;
  private static final Pattern ID = Pattern.compile("[0-9a-f]{12,64}");

  private final LocalMembership node;
  private final Optional<InnerEngine> engine;
  private final Optional<LocalNetworks> local;

  PlaceRoutes(LocalMembership node, Optional<InnerEngine> engine) {
    this.node = node;
    this.engine = engine;
    local = engine.map(LocalNetworks::new);
  }

  void create(Exchange exchange) throws IOException {
    Optional<ObjectNode> body = readIfMember(exchange);
    if (body.isEmpty()) {
      exchange.passOn();
      return;
    }
    ObjectNode request = body.get();
    String container = exchange.parameter("name").orElse("a new container");
    List<ContainerAttachment> taken = new ArrayList<>();
    JsonNode created =
        orGiveBack(
            taken,
            () -> {
              for (String network : networks(request)) {
                JsonNode endpoint = request.at(ENDPOINTS).path(network);
                take(new AttachmentRequest(
                        network, container, address(endpoint), aliases(endpoint)))
                    .ifPresent(
                        place -> {
                          taken.add(place);
                          name(request, network, place);
                        });
              }
              resolve(request, taken);
              return taken.isEmpty() ? request : engine().post(exchange.target(), request);
            });
    if (taken.isEmpty()) {
      exchange.passOn();
    } else {
      exchange.reply(201, created);
    }
  }

  void connect(Exchange exchange) throws IOException {
    Optional<ObjectNode> body = readIfMember(exchange).filter(PlaceRoutes::namesContainer);
    Optional<ContainerAttachment> place =
        body.flatMap(request -> place(exchange.variable("id"), request));
    if (place.isEmpty()) {
      exchange.passOn();
      return;
    }
    ObjectNode request = body.orElseThrow();
    fix(object(request, "EndpointConfig"), place.get());
    String target = target(exchange, place.get().network(), "connect");
    var _ = orGiveBack(List.of(place.get()), () -> engine().post(target, request));
    exchange.reply(200);
  }

  /**
   * Runs {@code use}, and releases the attachments if it fails. After a 503 the outcome is unknown,
   * so they are left to expire.
   */
  private JsonNode orGiveBack(List<ContainerAttachment> taken, Supplier<JsonNode> use) {
    try {
      return use.get();
    } catch (RuntimeException e) {
      if (!(e instanceof ApiRejection rejection && rejection.status() == UNAVAILABLE)) {
        taken.forEach(node::returnPlace);
      }
      throw e;
    }
  }

  private InnerEngine engine() {
    return engine.orElseThrow();
  }

  void disconnect(Exchange exchange) throws IOException {
    Optional<ObjectNode> body = readIfMember(exchange).filter(PlaceRoutes::namesContainer);
    Optional<JsonNode> network =
        body.flatMap(any -> local.orElseThrow().find(exchange.variable("id")))
            .filter(found -> LocalNetworks.swarmId(found).isPresent());
    if (network.isEmpty()) {
      exchange.passOn();
    } else {
      String name = network.get().path("Name").asText();
      exchange.passOn(target(exchange, name, "disconnect"), body.orElseThrow());
    }
  }

  /**
   * Reads the body if this node is in a swarm and has an engine. Invalid JSON is left for the
   * engine to reject.
   */
  private Optional<ObjectNode> readIfMember(Exchange exchange) throws IOException {
    if (local.isEmpty() || node.status().state() != LocalNodeStatus.State.ACTIVE) {
      return Optional.empty();
    }
    return exchange.bodyToPassOn();
  }

  private static boolean namesContainer(ObjectNode request) {
    JsonNode container = request.path("Container");
    return container.isTextual() && !container.textValue().isEmpty();
  }

  /**
   * Returns the attachment for a connect request. A stopped container's endpoint with another
   * address is disconnected first, because the engine would keep its old settings.
   */
  private Optional<ContainerAttachment> place(String network, ObjectNode request) {
    LocalNetworks networks = local.orElseThrow();
    String container = request.path("Container").asText();
    String asked = address(request.path("EndpointConfig"));
    Optional<JsonNode> here = networks.find(network);
    if (here.isPresent() && LocalNetworks.swarmId(here.get()).isPresent()) {
      String name = here.get().path("Name").asText();
      JsonNode inspected = networks.container(container);
      JsonNode endpoint = inspected.path("NetworkSettings").path("Networks").path(name);
      if (endpoint.isObject() && inspected.path("State").path("Running").asBoolean()) {
        throw new ApiRejection(
            403, "%s is already attached to network %s".formatted(container, name));
      }
      if (endpoint.isObject() && asked.equals(address(endpoint))) {
        return Optional.of(new ContainerAttachment("", name, asked, Optional.empty()));
      }
      if (endpoint.isObject()) {
        networks.disconnect(name, container);
      }
    }
    return take(
        new AttachmentRequest(
            network, named(container), asked, aliases(request.path("EndpointConfig"))));
  }

  /**
   * Resolves a container ID to the container's name, which other containers use for DNS lookups.
   */
  private String named(String container) {
    return ID.matcher(container).matches()
        ? local.orElseThrow().container(container).path("Name").asText().replaceFirst("^/", "")
        : container;
  }

  private Optional<ContainerAttachment> take(AttachmentRequest request) {
    Optional<JsonNode> here = local.orElseThrow().find(request.network());
    return here.isPresent() && LocalNetworks.swarmId(here.get()).isEmpty()
        ? Optional.empty()
        : node.takePlace(request);
  }

  private static Set<String> networks(ObjectNode request) {
    Set<String> names = new LinkedHashSet<>();
    names.add(request.at("/HostConfig/NetworkMode").asText());
    request.at(ENDPOINTS).fieldNames().forEachRemaining(names::add);
    names.removeIf(name -> ENGINES_OWN.contains(name) || name.startsWith("container:"));
    return names;
  }

  private static List<String> aliases(JsonNode endpoint) {
    return texts(endpoint.path("Aliases"));
  }

  private static String address(JsonNode endpoint) {
    return endpoint.path("IPAMConfig").path("IPv4Address").asText();
  }

  /**
   * Replaces the client's network reference in a create request with the attachment's network and
   * address.
   */
  private static void name(ObjectNode request, String network, ContainerAttachment place) {
    ObjectNode host = object(request, "HostConfig");
    if (host.path("NetworkMode").asText().equals(network)) {
      host.put("NetworkMode", place.network());
    }
    ObjectNode endpoints = object(object(request, "NetworkingConfig"), "EndpointsConfig");
    ObjectNode endpoint = object(endpoints, network);
    endpoints.remove(network);
    fix(endpoint, place);
    endpoints.set(place.network(), endpoint);
  }

  /**
   * Sets the endpoint's address. If the swarm serves DNS, hides the aliases from the engine, which
   * would resolve them to local containers only.
   */
  private static void fix(ObjectNode endpoint, ContainerAttachment place) {
    // Clients that recreate a container copy the swarm's id from it, which the engine cannot find.
    endpoint.remove("NetworkID");
    object(endpoint, "IPAMConfig").put("IPv4Address", place.address());
    if (place.resolver().isPresent()) {
      EndpointAliases.hide(endpoint);
    }
  }

  /**
   * Points the container's DNS at the swarm's resolvers. The user's name servers are stored in the
   * endpoints, as upstreams for other names.
   */
  private static void resolve(ObjectNode request, List<ContainerAttachment> places) {
    List<Ipv4> resolvers =
        places.stream().flatMap(place -> place.resolver().stream()).map(Ipv4::of).toList();
    if (resolvers.isEmpty()) {
      return;
    }
    ObjectNode host = object(request, "HostConfig");
    List<String> own = texts(host.path("Dns"));
    JsonNode endpoints = request.at(ENDPOINTS);
    for (ContainerAttachment place : places) {
      if (endpoints.get(place.network()) instanceof ObjectNode endpoint) {
        EngineEndpoint.putNameservers(endpoint, own);
      }
    }
    ContainerDns dns =
        ContainerDns.of(
            resolvers, DnsDefaults.ofThisHost().options(texts(host.path("DnsOptions"))));
    dns.servers().forEach(host.putArray("Dns")::add);
    dns.options().forEach(host.putArray("DnsOptions")::add);
  }

  private static List<String> texts(JsonNode list) {
    List<String> texts = new ArrayList<>();
    list.forEach(text -> texts.add(text.asText()));
    return texts;
  }

  private static ObjectNode object(ObjectNode in, String name) {
    if (in.get(name) instanceof ObjectNode there) {
      return there;
    }
    ObjectNode made = JsonNodeFactory.instance.objectNode();
    in.set(name, made);
    return made;
  }

  private static String target(Exchange exchange, String network, String verb) {
    String path = exchange.request().getHttpURI().getPath();
    String prefix = path.substring(0, path.indexOf("/networks/"));
    return prefix + "/networks/" + LocalNetworks.escaped(network) + "/" + verb;
  }
}
