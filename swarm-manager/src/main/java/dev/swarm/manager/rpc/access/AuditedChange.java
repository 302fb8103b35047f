package dev.swarm.manager.rpc.access;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.ChangeStackRequest;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.UpdateClusterRequest;
import docker.swarmkit.v1.UpdateNodeRequest;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the fields that a request sets or changes. Text could be secret, so most has no value. */
final class AuditedChange {
  private static final Pattern PUBLIC_TEXT =
      Pattern.compile(
          "image|reference|destination|names|(add_|remove_)?(stack|network|secret|config|volume|setting)s");
  private static final Pattern IDENTIFIER = Pattern.compile("name|stack|(.*_)?(id|version)");

  private AuditedChange() {}

  static String of(Message request, Snapshot state) {
    if (request instanceof ChangeStackRequest change) {
      return change.getOperationsList().stream()
          .map(operation ->
              operation.hasUpdateService()
                  ? of(operation.getUpdateService(), state)
                  : of(operation, state))
          .distinct()
          .collect(Collectors.joining(" "));
    }
    Stream<String> changes =
        request instanceof DeployRequest deploy
            ? Stream.concat(
                differences(
                    "", deploy.getDefaultInstanceForType(), deploy.toBuilder().clearSpec().build()),
                deploy.getSpec().getServicesList().stream()
                    .map(StackService::getSpec)
                    .map(spec ->
                        spec.getAnnotations().getName()
                            + "="
                            + spec.getTask().getContainer().getImage()))
            : differences(
                "", unchanged(request, state).orElse(request.getDefaultInstanceForType()), request);
    return changes.collect(Collectors.joining(" "));
  }

  /** Returns the update request that would leave the stored object as it is. */
  private static Optional<Message> unchanged(Message request, Snapshot state) {
    return switch (request) {
      case UpdateServiceRequest it ->
          state
              .services()
              .find(new ServiceId(it.getServiceId()))
              .map(old -> UpdateServiceRequest.newBuilder().setSpec(old.spec()).build());
      case UpdateNodeRequest it ->
          state
              .nodes()
              .find(new NodeId(it.getNodeId()))
              .map(old -> UpdateNodeRequest.newBuilder().setSpec(old.spec()).build());
      case UpdateClusterRequest updateClusterRequest ->
          state
              .cluster()
              .map(
                  old -> UpdateClusterRequest.newBuilder().setSpec(old.object().getSpec()).build());
      default -> Optional.empty();
    };
  }

  private static Stream<String> differences(String path, Message before, Message after) {
    return after.getDescriptorForType().getFields().stream()
        .filter(field ->
            !Objects.equals(value(before, field), value(after, field))
                && !(path.isEmpty() && IDENTIFIER.matcher(field.getName()).matches()))
        .flatMap(field ->
            after.getField(field) instanceof Message inner
                ? differences(
                    field.getName().equals("spec") ? path : path + field.getName() + ".",
                    (Message) before.getField(field),
                    inner)
                : Stream.of(
                    path + field.getName() + (isPublic(field) ? "=" + after.getField(field) : "")));
  }

  /** The entries of a map have no order. */
  private static Object value(Message message, FieldDescriptor field) {
    return field.isMapField()
        ? new HashSet<>((List<?>) message.getField(field))
        : message.getField(field);
  }

  private static boolean isPublic(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case STRING -> PUBLIC_TEXT.matcher(field.getName()).matches();
      case BYTE_STRING, MESSAGE -> false;
      case BOOLEAN, ENUM, INT, LONG, FLOAT, DOUBLE -> true;
    };
  }
}
