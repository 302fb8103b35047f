package dev.swarm.manager.rpc.access;

import com.google.protobuf.Message;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.UserAccessSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names the object of a request for the audit log, from the fields that hold names and IDs. */
final class AuditedObject {
  private static final int NAMES_MAX = 10;

  private static final Set<String> NAMES =
      Set.of(
          "stack",
          "name",
          "target",
          "node",
          "node_id",
          "node_ids",
          "service_id",
          "service_ids",
          "task_id",
          "task_ids",
          "secret_id",
          "config_id",
          "network_id",
          "id");

  private static final Set<String> PARENTS =
      Set.of(
          "spec",
          "annotations",
          "secret",
          "config",
          "selector",
          "start",
          "volume",
          "export_request",
          "import_request");

  private AuditedObject() {}

  static String of(Message request, Snapshot state) {
    if (request instanceof UserAccessSpec access) {
      return access.getEnabled() ? "enabled" : "disabled";
    }
    return names(request, state).distinct().limit(NAMES_MAX).collect(Collectors.joining(" "));
  }

  private static Stream<String> names(Message message, Snapshot state) {
    return message.getAllFields().entrySet().stream()
        .flatMap(set -> {
          String field = set.getKey().getName();
          return switch (set.getValue()) {
            case Message inner when PARENTS.contains(field) -> names(inner, state);
            case String id when NAMES.contains(field) -> Stream.of(name(id, state));
            case List<?> ids when NAMES.contains(field) ->
                ids.stream().map(id -> name(id.toString(), state));
            default -> Stream.empty();
          };
        });
  }

  private static String name(String id, Snapshot state) {
    Optional<String> service = state.services().find(new ServiceId(id)).map(Service::name);
    return service
        .or(() -> state.nodes().find(new NodeId(id)).map(Node::name))
        .or(() -> state.networks().find(id).map(Network::name))
        .or(() -> state.secrets().find(id).map(secret -> secret.name()))
        .or(() -> state.configs().find(id).map(config -> config.name()))
        .orElse(id);
  }
}
