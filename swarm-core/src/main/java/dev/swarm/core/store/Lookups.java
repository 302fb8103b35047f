package dev.swarm.core.store;

import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.VersionNames;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds secrets, configs and the services that use an object, without reading other objects. */
public final class Lookups {
  private Lookups() {}

  /**
   * Builds the indexes that requests use, before the state is edited. Each trial version would
   * otherwise build an index that no committed version inherits.
   */
  static void buildIndexes(Snapshot state) {
    var _ = state.services().groups(Indexes.SERVICES_BY_STACK);
    var _ = state.services().groups(Indexes.SERVICES_BY_REFERENCE);
    var _ = state.services().groups(Sidecars.BY_OWNER);
    var _ = state.networks().groups(Indexes.NETWORKS_BY_NAME);
    var _ = state.networks().groups(Indexes.NETWORKS_BY_STACK);
    for (Table<String, ? extends Payload<?>> table : List.of(state.secrets(), state.configs())) {
      var _ = table.groups(Indexes.PAYLOADS_BY_ORIGINAL_NAME);
      var _ = table.groups(Indexes.PAYLOADS_BY_STACK);
    }
  }

  /** Returns all versions of the secret or config with this name, which may differ in case. */
  public static <T extends Payload<?>> Stream<T> versions(Table<String, T> table, String name) {
    return table.in(
        Indexes.PAYLOADS_BY_ORIGINAL_NAME, Indexes.foldCase(VersionNames.original(name)));
  }

  /** Returns the secret or config with exactly this name. */
  public static <T extends Payload<?>> Optional<T> named(Table<String, T> table, String name) {
    return versions(table, name).filter(version -> version.name().equals(name)).findAny();
  }

  /**
   * Returns the services whose current, previous or stable spec has one of these references.
   *
   * @param references IDs of secrets and configs, and IDs or names of networks, in any case
   */
  public static Stream<Service> referringTo(Snapshot state, Collection<String> references) {
    return references.stream()
        .flatMap(reference ->
            state.services().in(Indexes.SERVICES_BY_REFERENCE, Indexes.foldCase(reference)))
        .map(Service::id)
        .distinct()
        .flatMap(id -> state.services().find(id).stream());
  }
}
