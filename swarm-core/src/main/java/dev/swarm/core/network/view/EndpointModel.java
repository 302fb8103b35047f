package dev.swarm.core.network.view;

import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The parts of a task's endpoint that a node has already, and that a packed update therefore omits.
 *
 * @param previous the endpoint before the update
 * @param sibling the task's endpoint on the update's base network
 */
record EndpointModel(Optional<NetworkEndpoint> previous, Optional<NetworkEndpoint> sibling) {
  static EndpointModel of(TaskId task, NetworkState known, Optional<NetworkState> base) {
    return new EndpointModel(
        known.endpoints().find(task), base.flatMap(state -> state.endpoints().find(task)));
  }

  /** Returns the tasks that a new endpoint's task is numbered among. */
  static Table<TaskId, NetworkEndpoint> siblings(Optional<NetworkState> base) {
    return base.map(NetworkState::endpoints).orElse(Table.empty());
  }

  /** Returns the endpoint whose node and service apply, unless the update names others. */
  Optional<NetworkEndpoint> owner() {
    return previous.or(() -> sibling);
  }

  /** Returns the names and aliases that the update can refer to by position. */
  List<String> names() {
    List<String> names = new ArrayList<>();
    Stream.concat(previous.stream(), sibling.stream())
        .forEach(endpoint -> {
          names.addAll(endpoint.names());
          names.addAll(endpoint.aliases());
        });
    return names;
  }
}
