package dev.swarm.core.control;

import dev.swarm.core.model.Payload;
import dev.swarm.core.model.VersionNames;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.TableIndex;
import docker.swarmkit.v1.Annotations;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Matches objects against the filters of list requests. An empty filter matches everything. */
public final class ListFilters {
  private ListFilters() {}

  /** Returns the objects that may have the wanted labels: only a stack's, if they name one. */
  public static <V> Stream<V> candidates(
      Table<?, V> table, TableIndex<? super V, String> byStack, Map<String, String> wanted) {
    String stack = wanted.getOrDefault(StackLabel.KEY, "");
    return stack.isEmpty() ? table.stream() : table.in(byStack, stack);
  }

  public static <T> boolean in(Collection<T> wanted, T value) {
    return wanted.isEmpty() || wanted.contains(value);
  }

  public static boolean startsWith(Collection<String> prefixes, String value) {
    return prefixes.isEmpty() || prefixes.stream().anyMatch(value::startsWith);
  }

  /** Whether all wanted labels are present. An empty wanted value matches any value. */
  public static boolean labels(Map<String, String> wanted, Map<String, String> labels) {
    return wanted.entrySet().stream()
        .allMatch(label ->
            labels.containsKey(label.getKey())
                && (label.getValue().isEmpty()
                    || label.getValue().equals(labels.get(label.getKey()))));
  }

  public static boolean all(
      List<String> names,
      List<String> namePrefixes,
      List<String> idPrefixes,
      Map<String, String> labels,
      String id,
      Annotations annotations) {
    return in(names, annotations.getName())
        && startsWith(namePrefixes, annotations.getName())
        && startsWith(idPrefixes, id)
        && labels(labels, annotations.getLabelsMap());
  }

  /**
   * Whether a list may include a secret or config. A superseded version is listed only if a filter
   * selects it by ID or numbered name, because {@code docker stack rm} removes every listed object,
   * and removing the current version already removes the others.
   */
  public static boolean isListed(
      Payload<?> object, List<String> names, List<String> namePrefixes, List<String> idPrefixes) {
    return !object.dataVersion().getSuperseded()
        || names.contains(object.name())
        || idPrefixes.stream().anyMatch(object.id()::startsWith)
        || namePrefixes.stream()
            .anyMatch(
                prefix -> VersionNames.isNumbered(prefix) && object.name().startsWith(prefix));
  }

  /**
   * Whether a secret or config has all the wanted labels and matches any one of the names, name
   * prefixes or ID prefixes, if some are given.
   */
  public static boolean any(
      List<String> names,
      List<String> namePrefixes,
      List<String> idPrefixes,
      Map<String, String> labels,
      String id,
      Annotations annotations) {
    boolean named =
        (names.isEmpty() && namePrefixes.isEmpty() && idPrefixes.isEmpty())
            || names.contains(annotations.getName())
            || namePrefixes.stream().anyMatch(annotations.getName()::startsWith)
            || idPrefixes.stream().anyMatch(id::startsWith);
    return named && labels(labels, annotations.getLabelsMap());
  }
}
