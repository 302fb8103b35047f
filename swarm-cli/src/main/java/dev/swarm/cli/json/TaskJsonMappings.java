package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import docker.swarmkit.v1.ContainerStatus;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.Placement;
import docker.swarmkit.v1.PlacementPreference;
import docker.swarmkit.v1.PortStatus;
import docker.swarmkit.v1.ResourceRequirements;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.RestartPolicy;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.SpreadOver;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.TaskStatus;
import docker.swarmkit.v1.VolumeAttachment;

/** JSON mappings for tasks and their specs in the Engine API. */
public final class TaskJsonMappings {
  private static final ProtobufJsonMapping LIMITS =
      ProtobufJsonMapping.of(Resources.getDefaultInstance())
          .field("NanoCPUs", "nano_cpus", ScalarJsonConverter.AMOUNT)
          .field("MemoryBytes", "memory_bytes", ScalarJsonConverter.AMOUNT)
          .ignored("Pids")
          .build();

  private static final ProtobufJsonMapping REQUIREMENTS =
      ProtobufJsonMapping.of(ResourceRequirements.getDefaultInstance())
          .field("Limits", "limits", LIMITS)
          .field("Reservations", "reservations", CommonJsonMappings.RESOURCES)
          .field("SwapBytes", "swap_bytes")
          .since(52)
          .field("MemorySwappiness", "memory_swappiness")
          .since(52)
          .check((in, into) -> {
            var resources = (ResourceRequirements.Builder) into;
            if (resources.hasSwapBytes() && resources.getLimits().getMemoryBytes() == 0) {
              throw in.bad("SwapBytes", "memory swap provided, but no memory-limit was set");
            }
          })
          .build();

  private static final ProtobufJsonMapping RESTART_POLICY =
      ProtobufJsonMapping.of(RestartPolicy.getDefaultInstance())
          // The protobuf default is "none", but Docker's default is "any".
          .check((in, into) -> ((RestartPolicy.Builder) into).setCondition(RestartCondition.ANY))
          .member(new RestartConditionMember())
          .field("Delay", "delay", ScalarJsonConverter.DURATION_OR_ABSENT)
          .always("MaxAttempts", "max_attempts")
          .field("Window", "window", ScalarJsonConverter.DURATION_OR_ABSENT)
          .build();

  private static final ProtobufJsonMapping PREFERENCE =
      ProtobufJsonMapping.of(PlacementPreference.getDefaultInstance())
          .orNull(
              "Spread",
              "spread",
              ProtobufJsonMapping.of(SpreadOver.getDefaultInstance())
                  .always("SpreadDescriptor", "spread_descriptor")
                  .build())
          .build();

  private static final ProtobufJsonMapping PLACEMENT =
      ProtobufJsonMapping.of(Placement.getDefaultInstance())
          .field("Constraints", "constraints")
          .field("Preferences", "preferences", PREFERENCE)
          .field("MaxReplicas", "max_replicas")
          .since(40)
          .field("Platforms", "platforms", CommonJsonMappings.PLATFORM)
          .build();

  static final ProtobufJsonMapping NETWORK_TARGET =
      ProtobufJsonMapping.of(NetworkAttachmentConfig.getDefaultInstance())
          .field("Target", "target")
          .field("Aliases", "aliases")
          .field("DriverOpts", "driver_attachment_opts")
          .build();

  static final ProtobufJsonMapping TASK_SPEC = taskSpec().build();

  /** The spec as it appears in a task. All tasks of one service version share its JSON. */
  static final ProtobufJsonCache SPEC_OF_TASK =
      new ProtobufJsonCache(taskSpec().written(TaskRuntimeMapping::adaptForDockerCli).build());

  private static final ProtobufJsonMapping CONTAINER_STATUS =
      ProtobufJsonMapping.of(ContainerStatus.getDefaultInstance())
          .always("ContainerID", "container_id")
          .always("PID", "pid")
          .always("ExitCode", "exit_code")
          .build();

  static final ProtobufJsonMapping PORT_STATUS =
      ProtobufJsonMapping.of(PortStatus.getDefaultInstance())
          .field("Ports", "ports", CommonJsonMappings.PORT)
          .build();

  private static final ProtobufJsonMapping STATUS =
      ProtobufJsonMapping.of(TaskStatus.getDefaultInstance())
          .always("Timestamp", "timestamp")
          .always("State", "state")
          .field("Message", "message")
          .field("Err", "err")
          .field("ContainerStatus", "container", CONTAINER_STATUS)
          .always("PortStatus", "port_status", PORT_STATUS)
          .build();

  static final ProtobufJsonMapping VOLUME =
      ProtobufJsonMapping.of(VolumeAttachment.getDefaultInstance())
          .field("ID", "id")
          .field("Source", "source")
          .field("Target", "target")
          .build();

  /** {@link TaskListJsonWriter} writes the same JSON for lists, so change both together. */
  public static final ProtobufJsonMapping TASK =
      ProtobufJsonMapping.of(Task.getDefaultInstance())
          .always("ID", "id")
          .inline("meta", CommonJsonMappings.META)
          .inline("annotations", CommonJsonMappings.ANNOTATIONS)
          .always("Spec", "spec", SPEC_OF_TASK)
          .field("ServiceID", "service_id")
          .field("Slot", "slot")
          .field("NodeID", "node_id")
          .always("Status", "status", STATUS)
          .always("DesiredState", "desired_state")
          .field("NetworksAttachments", "networks", NetworkJsonMappings.ATTACHMENT)
          .field(
              "GenericResources", "assigned_generic_resources", CommonJsonMappings.GENERIC_RESOURCE)
          .field("JobIteration", "job_iteration", CommonJsonMappings.VERSION)
          .field("Reason", "reason")
          .orNull("Volumes", "volumes", VOLUME)
          .build();

  private TaskJsonMappings() {}

  private static ProtobufJsonMapping.Builder taskSpec() {
    return ProtobufJsonMapping.of(TaskSpec.getDefaultInstance())
        .member(new TaskRuntimeMapping())
        .field("Resources", "resources", REQUIREMENTS)
        .member(new PidsLimit())
        .field("RestartPolicy", "restart", RESTART_POLICY)
        .field("Placement", "placement", PLACEMENT)
        .field("Networks", "networks", NETWORK_TARGET)
        .field("LogDriver", "log_driver", CommonJsonMappings.DRIVER)
        .always("ForceUpdate", "force_update");
  }

  private static final class RestartConditionMember implements ProtobufJsonMapping.FieldRule {
    private static final EnumJsonConverter NAMES =
        EnumJsonConverter.of(RestartCondition.getDescriptor());

    @Override
    public void read(JsonValueWithPath.Members in, Message.Builder into) {
      in.get("Condition")
          .filter(value -> !value.node().isTextual() || !value.node().textValue().isEmpty())
          .ifPresent(value ->
              into.setField(into.getDescriptorForType().findFieldByNumber(1), NAMES.read(value)));
    }

    @Override
    public void write(Message from, ObjectNode out) {
      out.put("Condition", NAMES.nameOf(((RestartPolicy) from).getConditionValue()));
    }
  }

  /** Maps {@code Resources.Limits.Pids} in JSON to the PID limit of the protobuf container spec. */
  private static final class PidsLimit implements ProtobufJsonMapping.FieldRule {
    private static final int SINCE = 41;

    @Override
    public void read(JsonValueWithPath.Members in, Message.Builder into) {
      if (in.parent().reading().apiMinor() >= SINCE) {
        in.get("Resources")
            .flatMap(resources -> resources.members().get("Limits"))
            .flatMap(limits -> limits.members().get("Pids"))
            .ifPresent(pids -> read(pids, (TaskSpec.Builder) into));
      }
    }

    private static void read(JsonValueWithPath in, TaskSpec.Builder task) {
      long pids = (Long) ScalarJsonConverter.INT64.read(in);
      if (task.hasContainer()) {
        task.getContainerBuilder().setPidsLimit(pids);
      } else if (pids != 0) {
        throw in.bad("applies only to container tasks");
      }
    }

    @Override
    public void write(Message from, ObjectNode out) {
      long pids = ((TaskSpec) from).getContainer().getPidsLimit();
      if (pids != 0) {
        var _ = out.withObject("/Resources/Limits").put("Pids", pids);
      }
    }
  }
}
