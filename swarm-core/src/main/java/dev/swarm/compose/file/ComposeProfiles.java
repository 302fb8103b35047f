package dev.swarm.compose.file;

import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Selects services by their {@code profiles}. */
public record ComposeProfiles(List<String> active) {
  /** Uses {@code COMPOSE_PROFILES} if no profile is given. */
  public static ComposeProfiles of(List<String> given, Map<String, String> variables) {
    return new ComposeProfiles(
        given.isEmpty()
            ? List.of(variables.getOrDefault("COMPOSE_PROFILES", "").strip().split("\\s*,\\s*", -1))
            : given);
  }

  Mapping select(Mapping services) {
    return services.retain(name -> {
      List<String> own = namesOf(services.child(name));
      return own.isEmpty() || active.contains("*") || own.stream().anyMatch(active::contains);
    });
  }

  /** Docker deploys a stack with any value in this key, so other types count as no profile. */
  public static List<String> namesOf(Mapping service) {
    return service.get("profiles").stream()
        .flatMap(value -> value instanceof Sequence list ? list.items().stream() : Stream.of(value))
        .flatMap(item ->
            item instanceof Scalar name && !name.text().isEmpty()
                ? Stream.of(name.text())
                : Stream.empty())
        .toList();
  }
}
