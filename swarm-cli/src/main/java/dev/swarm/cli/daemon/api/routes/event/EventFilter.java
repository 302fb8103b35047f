package dev.swarm.cli.daemon.api.routes.event;

import dev.swarm.cli.daemon.api.http.QueryFilters;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Applies a client's {@code /events} filters to swarm events, following Docker Engine's rules. */
record EventFilter(QueryFilters filters) {
  /** Filters that match a prefix of the ID or name of the event's object. */
  private static final List<String> BY_NAME =
      List.of(
          "config",
          "container",
          "daemon",
          "network",
          "node",
          "plugin",
          "secret",
          "service",
          "task",
          "volume");

  boolean matches(SwarmEvent event) {
    return isAmong("type", event.type())
        && isAmong("event", event.action())
        && isAmong("scope", SwarmEvent.SCOPE)
        && (isAmong("image", event.id()) || isAmong("image", image(event)))
        && BY_NAME.stream().allMatch(filter -> matchesPrefix(filter, event))
        && filters.pairs("label").entrySet().stream().allMatch(label -> has(event, label));
  }

  private static String image(SwarmEvent event) {
    return event.attributes().getOrDefault("image", "");
  }

  private boolean isAmong(String filter, String value) {
    List<String> wanted = filters.get(filter);
    return wanted.isEmpty() || wanted.contains(value);
  }

  private boolean matchesPrefix(String filter, SwarmEvent event) {
    List<String> wanted = filters.get(filter);
    return wanted.isEmpty()
        || wanted.stream()
            .anyMatch(begin -> event.id().startsWith(begin) || event.name().startsWith(begin));
  }

  private static boolean has(SwarmEvent event, Map.Entry<String, String> label) {
    String key = label.getKey();
    return Optional.ofNullable(event.attributes().get(key))
        .or(() -> Optional.ofNullable(event.labels().get(key)))
        .filter(value -> label.getValue().isEmpty() || label.getValue().equals(value))
        .isPresent();
  }
}
