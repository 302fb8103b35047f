package dev.swarm.cli.client.command.framework;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.Named;
import dev.swarm.cli.json.ApiViews.TaskView;
import dev.swarm.cli.json.RecordJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Resolves node, service and network IDs to names through the daemon, and caches them. Returns the
 * ID itself if it is unknown, and throws {@link UncheckedIOException} if the daemon is unreachable.
 */
public final class ObjectNameCache {
  private static final int SINGLE_REQUESTS_MAX = 5;

  /** Keeps a request's URL below 8 KiB. */
  private static final int IDS_PER_LIST = 100;

  private final CommandContext commandContext;
  private final boolean resolve;
  private final Map<String, String> known = new HashMap<>();
  private final Map<String, String> displayNames = new HashMap<>();

  public ObjectNameCache(CommandContext commandContext, boolean resolve) {
    this.commandContext = commandContext;
    this.resolve = resolve;
  }

  /** Requests the names of the tasks' services and nodes in one round trip. */
  public void prefetch(Iterable<JsonNode> tasks) {
    prefetch(tasks, List.of());
  }

  /** Also sends {@code others} in that round trip. */
  public void prefetch(Iterable<JsonNode> tasks, List<RequestTarget> others) {
    if (!resolve) {
      return;
    }
    if (!commandContext.api().endpoint().isRemote()) {
      listServices(tasks);
      return;
    }
    Map<String, RequestTarget> targets = new LinkedHashMap<>();
    for (JsonNode json : tasks) {
      TaskView task = RecordJson.readResponse(TaskView.class, json);
      targets.put(task.serviceId(), RequestTarget.of("services", task.serviceId()));
      targets.put(task.nodeId(), RequestTarget.of("nodes", task.nodeId()));
    }
    targets.remove("");
    try {
      commandContext
          .api()
          .prefetch(Stream.concat(others.stream(), targets.values().stream()).toList());
    } catch (IOException e) {
      throw new UncheckedIOException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Many single requests cost the client more than a list. */
  private void listServices(Iterable<JsonNode> tasks) {
    Set<String> distinct = new HashSet<>();
    tasks.forEach(task -> distinct.add(task.path("ServiceID").asText()));
    distinct.remove("");
    if (distinct.size() <= SINGLE_REQUESTS_MAX) {
      return;
    }
    List<String> ids = List.copyOf(distinct);
    try {
      for (int from = 0; from < ids.size(); from += IDS_PER_LIST) {
        ObjectNode filters = Json.object();
        ids.subList(from, Math.min(ids.size(), from + IDS_PER_LIST))
            .forEach(id -> CommandContext.filter(filters, "id", id));
        RequestTarget target = CommandContext.filtered(RequestTarget.of("services"), filters);
        for (JsonNode service : commandContext.api().get(target)) {
          known.put(service.path("ID").asText(), service.path("Spec").path("Name").asText());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Names these services as their Compose file does, if the swarm has derived other names. */
  public void useDisplayNames(Iterable<JsonNode> services) {
    for (JsonNode json : services) {
      Named service = Named.of(json);
      displayNames.put(service.id(), service.displayName());
    }
  }

  public String node(String id) {
    return name("nodes", id);
  }

  public String service(String id) {
    String displayName = displayNames.get(id);
    return resolve && displayName != null ? displayName : name("services", id);
  }

  public String network(String id) {
    return name("networks", id);
  }

  private String name(String kind, String id) {
    return resolve && !id.isEmpty() ? known.computeIfAbsent(id, key -> ask(kind, key)) : id;
  }

  private String ask(String kind, String id) {
    try {
      Named object = commandContext.get(Named.class, RequestTarget.of(kind, id));
      String name = object.spec().name();
      if (name.isEmpty()) {
        name = object.name();
      }
      if (name.isEmpty()) {
        name = object.description().hostname();
      }
      return name.isEmpty() ? id : name;
    } catch (DaemonErrorException e) {
      return id;
    } catch (IOException e) {
      throw new UncheckedIOException(String.valueOf(e.getMessage()), e);
    }
  }
}
