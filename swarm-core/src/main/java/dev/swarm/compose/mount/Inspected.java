package dev.swarm.compose.mount;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A part of the output of {@code docker inspect}. A missing part is empty. */
public record Inspected(@Nullable Object value) {
  /** Inspects objects of one kind, such as {@code container}, in the client's engine. */
  public static List<Inspected> all(ProjectCluster cluster, String kind, Collection<String> names)
      throws IOException {
    if (names.isEmpty()) {
      return List.of();
    }
    String output =
        cluster.docker(Stream.concat(Stream.of(kind, "inspect", "--"), names.stream()).toList());
    return new Inspected(cluster.json().object("{\"all\": " + output + "}")).at("all").items();
  }

  /** Returns empty if the client's engine lacks the image, or there is no engine. */
  public static Optional<Inspected> image(ProjectCluster cluster, String name) {
    try {
      return all(cluster, "image", List.of(name)).stream().findFirst();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  public Inspected at(String... keys) {
    Object found = value;
    for (String key : keys) {
      found = found instanceof Map<?, ?> fields ? fields.get(key) : null;
    }
    return new Inspected(found);
  }

  public String text(String... keys) {
    return Objects.toString(at(keys).value, "");
  }

  boolean on(String... keys) {
    return text(keys).equals("true");
  }

  public List<Inspected> items() {
    return value instanceof List<?> items ? items.stream().map(Inspected::new).toList() : List.of();
  }

  public List<String> texts() {
    return items().stream().map(Inspected::text).toList();
  }

  public List<String> keys() {
    return value instanceof Map<?, ?> fields
        ? fields.keySet().stream().map(String::valueOf).sorted().toList()
        : List.of();
  }

  /** Shows only the keys, because the values can contain secrets. */
  @Override
  public String toString() {
    return "Inspected" + keys();
  }
}
