package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.swarm.v1.ProcessSpec;
import docker.swarmkit.v1.GenericRuntimeSpec;
import docker.swarmkit.v1.NetworkAttachmentSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.Optional;

/**
 * Maps a task's runtime between protobuf and JSON. The runtime is a container or a host process.
 * The latter is an API extension ({@code "Runtime":"process"}), stored as a SwarmKit generic
 * runtime.
 */
public final class TaskRuntimeMapping implements ProtobufJsonMapping.FieldRule {
  static final String PROCESS_KIND = "process";

  private static final ProtobufJsonMapping PROCESS_SPEC =
      ProtobufJsonMapping.of(ProcessSpec.getDefaultInstance())
          .field("Command", "command")
          .field("Env", "env")
          .field("Dir", "dir")
          .field("User", "user")
          .field("StopSignal", "stop_signal")
          .field("StopGracePeriod", "stop_grace_period", ScalarJsonConverter.DURATION_OR_ABSENT)
          .ignored("Secrets")
          .check((in, into) -> {
            if (((ProcessSpec.Builder) into).getCommandCount() == 0) {
              throw in.bad("Command", "must contain the executable to run");
            }
          })
          .build();

  /** Part of {@code ProcessSpec} in JSON, but stored beside the payload, where managers see it. */
  private static final ProtobufJsonMapping PROCESS_SECRETS =
      ProtobufJsonMapping.of(GenericRuntimeSpec.getDefaultInstance())
          .field("Secrets", "secrets", ContainerJsonMappings.SECRET_REFERENCE)
          .build();

  private static final ProtobufJsonMapping ATTACHMENT_SPEC =
      ProtobufJsonMapping.of(NetworkAttachmentSpec.getDefaultInstance())
          .always("ContainerID", "container_id")
          .build();

  @Override
  public void read(JsonValueWithPath.Members in, Message.Builder into) {
    var task = (TaskSpec.Builder) into;
    String runtime =
        in.get("Runtime").map(v -> (String) ScalarJsonConverter.STRING.read(v)).orElse("");
    Optional<JsonValueWithPath> container = in.get("ContainerSpec");
    Optional<JsonValueWithPath> process = in.get("ProcessSpec");
    switch (runtime) {
      case "", "container" ->
          ContainerJsonMappings.CONTAINER_SPEC.merge(
              container.orElseThrow(() -> mismatch(in, "ContainerSpec")),
              task.getContainerBuilder());
      case PROCESS_KIND ->
          task.setGeneric(generic(process.orElseThrow(() -> mismatch(in, "ProcessSpec"))));
      default -> {
        // A response keeps the runtime's name, so that an edit does not turn the task into a
        // container.
        task.getGenericBuilder().setKind(runtime);
        // The name alone stands for a stored payload, which JSON cannot represent.
        if (container.isPresent() || process.isPresent() || in.get("PluginSpec").isPresent()) {
          throw in.bad(
              "Runtime",
              "unsupported runtime \"" + runtime + "\", must be \"container\" or \"process\"");
        }
      }
    }
  }

  private static InvalidJsonException mismatch(JsonValueWithPath.Members in, String missing) {
    return in.bad(missing, "must be set: mismatched Runtime and *Spec fields");
  }

  private static GenericRuntimeSpec generic(JsonValueWithPath in) {
    GenericRuntimeSpec.Builder generic =
        GenericRuntimeSpec.newBuilder()
            .setKind(PROCESS_KIND)
            .setPayload(Any.pack(PROCESS_SPEC.read(in)));
    PROCESS_SECRETS.merge(in.members(), generic);
    return generic.build();
  }

  @Override
  public void write(Message from, ObjectNode out) {
    var task = (TaskSpec) from;
    switch (task.getRuntimeCase()) {
      case CONTAINER -> {
        out.set("ContainerSpec", ContainerJsonMappings.CONTAINER_SPEC.write(task.getContainer()));
        out.put("Runtime", "container");
      }
      case GENERIC -> {
        process(task).ifPresent(spec -> out.set("ProcessSpec", PROCESS_SPEC.write(spec)));
        if (task.getGeneric().getKind().equals(PROCESS_KIND)
            && task.getGeneric().getSecretsCount() > 0) {
          out.withObjectProperty("ProcessSpec").setAll(PROCESS_SECRETS.write(task.getGeneric()));
        }
        out.put("Runtime", task.getGeneric().getKind());
      }
      case ATTACHMENT -> {
        out.set("NetworkAttachmentSpec", ATTACHMENT_SPEC.write(task.getAttachment()));
        out.put("Runtime", "attachment");
      }
      case RUNTIME_NOT_SET -> {}
    }
  }

  /**
   * Returns the spec of a task that runs as a host process; empty for other tasks or an invalid
   * payload.
   */
  public static Optional<ProcessSpec> process(TaskSpec task) {
    try {
      return task.getGeneric().getPayload().is(ProcessSpec.class)
          ? Optional.of(task.getGeneric().getPayload().unpack(ProcessSpec.class))
          : Optional.empty();
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  /**
   * Adapts a task's JSON for the docker CLI, which reads {@code ContainerSpec.Image} without a null
   * check: a host process gets its executable as the image. Omits {@code Runtime} for container
   * tasks, like Docker Engine.
   */
  static void adaptForDockerCli(Message from, ObjectNode shown) {
    var spec = (TaskSpec) from;
    if (spec.hasContainer()) {
      shown.remove("Runtime");
    } else if (spec.hasGeneric()) {
      String image =
          process(spec)
              .flatMap(p -> p.getCommandList().stream().findFirst())
              .orElse(spec.getGeneric().getKind());
      shown.putObject("ContainerSpec").put("Image", image);
    }
  }
}
