package dev.swarm.core.auth.permission;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.AccessLogLine;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.model.wire.LogCursor;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.Effect;
import dev.swarm.v1.NodeImage;
import dev.swarm.v1.ProjectState;
import dev.swarm.v1.ServiceProgress;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.LogContext;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.SubscribeLogsMessage;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskStatus;
import docker.swarmkit.v1.Volume;
import docker.swarmkit.v1.VolumePublishStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Removes from a response what a viewer or deployer may not see. A deployer sees the objects of its
 * own stacks whole, apart from registry credentials.
 */
public final class ResponseFilter {
  private static final Set<FieldDescriptor> TASK_ERRORS =
      Set.of(
          TaskStatus.getDescriptor().findFieldByNumber(TaskStatus.ERR_FIELD_NUMBER),
          ServiceProgress.Replica.getDescriptor()
              .findFieldByNumber(ServiceProgress.Replica.ERROR_FIELD_NUMBER));

  private static final Set<FieldDescriptor> DRIVER_ERRORS =
      Set.of(
          Volume.getDescriptor().findFieldByNumber(Volume.ERROR_FIELD_NUMBER),
          VolumePublishStatus.getDescriptor()
              .findFieldByNumber(VolumePublishStatus.MESSAGE_FIELD_NUMBER));

  private static final FieldDescriptor ENV =
      ContainerSpec.getDescriptor().findFieldByNumber(ContainerSpec.ENV_FIELD_NUMBER);
  private static final FieldDescriptor CREDENTIALS =
      ContainerSpec.getDescriptor().findFieldByNumber(ContainerSpec.PULL_OPTIONS_FIELD_NUMBER);

  private final Scope scope;

  public ResponseFilter(Principal user, Snapshot state) {
    scope = new Scope(user, state);
  }

  /** Shortens a message that may include a task's error to what a viewer may read. */
  public static String text(String message) {
    return message.indexOf(' ') < 0
        ? message
        : VisibleErrors.withShortDigests(VisibleErrors.in(message));
  }

  /** An image without a name may be a pushed image that the node is pulling or removing. */
  private static NodeImage withShortDigests(NodeImage image) {
    return image.getNamesCount() > 0
            && image.getNamesList().stream().noneMatch(PushedReference::isOnNode)
        ? image
        : image.toBuilder()
            .setId(VisibleErrors.withShortDigests(image.getId()))
            .clearNames()
            .addAllNames(
                image.getNamesList().stream().map(VisibleErrors::withShortDigests).toList())
            .build();
  }

  /** Other labels stay, because proxies such as Traefik read them through a viewer's socket. */
  private static Annotations withoutHeaderValues(Annotations annotations) {
    Annotations.Builder visible = annotations.toBuilder();
    for (String key : annotations.getLabelsMap().keySet()) {
      if (RouteOption.isHeaderLabel(key)) {
        visible.putLabels(key, VisibleErrors.HIDDEN);
      }
    }
    return visible.build();
  }

  /**
   * Filters the response of a method that needs the role {@code needed}. The methods for deployers
   * answer only about the deployer's stacks.
   */
  public Message apply(Role needed, Message response) {
    return response instanceof SubscribeLogsMessage logs
        ? readable(logs)
        : filter(response, needed == Role.DEPLOYER);
  }

  /** A service's logs include its earlier and later tasks, which may have other specs. */
  private SubscribeLogsMessage readable(SubscribeLogsMessage logs) {
    Map<String, Boolean> tasks = new HashMap<>();
    Map<String, ByteString> specs = new HashMap<>();
    logs.getTasksList().forEach(task -> specs.put(task.getId(), task.getSpec()));
    SubscribeLogsMessage.Builder kept = SubscribeLogsMessage.newBuilder();
    for (LogMessage line : logs.getMessagesList()) {
      LogContext origin = line.getContext();
      if (tasks.computeIfAbsent(
              origin.getTaskId(),
              id -> isReadable(origin, specs.getOrDefault(id, ByteString.EMPTY)))
          || isOwnNotice(line)
          || isOwnAccessLog(line)) {
        kept.addMessages(line);
      }
    }
    return kept.build();
  }

  private boolean isOwnAccessLog(LogMessage line) {
    return AccessLogLine.serviceId(line).filter(this::isOwnService).isPresent();
  }

  /** A notice about a whole service has no task. */
  private boolean isOwnNotice(LogMessage line) {
    return line.getContext().getTaskId().isEmpty()
        && LogCursor.isGap(line)
        && isOwnService(line.getContext().getServiceId());
  }

  private boolean isOwnService(String id) {
    return scope
        .state()
        .services()
        .find(new ServiceId(id))
        .filter(service -> scope.ownership().ownsService(service.spec().getAnnotations()))
        .isPresent();
  }

  /**
   * A task that has left the history is judged by the spec that its node has kept. A node that lies
   * about the spec reveals only lines that it could also forge.
   */
  private boolean isReadable(LogContext origin, ByteString keptSpec) {
    var task = scope.state().tasks().get(new TaskId(origin.getTaskId()));
    try {
      if (task != null) {
        new RequestRules(scope).inside(task);
        return true;
      }
      if (keptSpec.isEmpty() || !isOwnService(origin.getServiceId())) {
        return false;
      }
      new RequestRules(scope).inside(ServiceSpec.parseFrom(keptSpec));
      return true;
    } catch (RejectedException | InvalidProtocolBufferException e) {
      return false;
    }
  }

  private Message filter(Message message, boolean inOwnObject) {
    boolean own = isOwn(message, inOwnObject);
    Message.Builder kept = message.newBuilderForType();
    message
        .getAllFields()
        .forEach((field, value) -> {
          if (own ? !field.equals(CREDENTIALS) : VisibleFields.LIST.has(field)) {
            kept.setField(
                field,
                value instanceof List<?> all && !field.isMapField()
                    ? all.stream().map(each -> filter(field, each, own)).toList()
                    : filter(field, value, own));
          }
        });
    return kept.build();
  }

  private Object filter(FieldDescriptor field, Object value, boolean own) {
    return switch (value) {
      case NodeImage image -> filter(withShortDigests(image), own);
      case Annotations annotations when !own -> filter(withoutHeaderValues(annotations), own);
      case Message inner -> filter(inner, own);
      case String entry when !own && field.equals(ENV) ->
          entry.replaceFirst("(?s)=.*", "=" + VisibleErrors.HIDDEN);
      case String error when !own && TASK_ERRORS.contains(field) -> VisibleErrors.ofTask(error);
      case String error when !own && DRIVER_ERRORS.contains(field) ->
          error.replaceFirst("(?s): .*", ": " + VisibleErrors.HIDDEN);
      case String text when !own -> text(text);
      default -> value;
    };
  }

  private boolean isOwn(Message message, boolean inOwnObject) {
    Ownership ownership = scope.ownership();
    return switch (message) {
      case Service it -> ownership.ownsService(it.getSpec().getAnnotations());
      case ServiceSpec it -> ownership.ownsService(it.getAnnotations());
      case Task it -> ownership.ownsService(it.getServiceAnnotations());
      case Config it -> ownership.ownsObject(it.getSpec().getAnnotations());
      case Network it -> ownership.ownsObject(it.getSpec().getAnnotations());
      case ProjectState it -> ownership.ownsStack(it.getStack());
      case DeployStatus it -> ownership.ownsStack(it.getDeployment().getStack());
      case ServiceProgress it ->
          scope
              .state()
              .services()
              .find(new ServiceId(it.getServiceId()))
              .map(service -> ownership.ownsService(service.spec().getAnnotations()))
              .orElse(inOwnObject);
      case Effect _ -> false; // a deployer's request can affect the tasks of any stack
      default -> inOwnObject;
    };
  }
}
