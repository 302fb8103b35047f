package dev.swarm.cli.json;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import docker.swarmkit.v1.ContainerStatus;
import docker.swarmkit.v1.Meta;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import docker.swarmkit.v1.Version;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/**
 * Writes a list of tasks with the same bytes as {@link TaskJsonMappings#TASK}, but without protobuf
 * reflection or a JSON tree, which would take most of the time of a long list. Fields that few
 * tasks have still use their mappings. A field that is added to a task's mapping must be added here
 * too; a property test compares the two.
 */
public final class TaskListJsonWriter {
  private static final EnumJsonConverter STATES = EnumJsonConverter.of(TaskState.getDescriptor());

  private final JsonBuffer json = new JsonBuffer();

  private TaskListJsonWriter() {}

  /** Writes a JSON array and a newline, one task at a time. */
  public static void write(List<Task> tasks, OutputStream out) throws IOException {
    new TaskListJsonWriter().list(tasks, out);
  }

  private void list(List<Task> tasks, OutputStream out) throws IOException {
    json.raw("[");
    String separator = "";
    for (Task task : tasks) {
      json.raw(separator);
      task(task);
      json.drainTo(out);
      separator = ",";
    }
    json.raw("]\n").drainTo(out);
  }

  private void task(Task task) throws IOException {
    json.raw("{\"ID\":").string(task.getId());
    meta(task.getMeta());
    if (task.hasAnnotations()) {
      json.raw(",").members(CommonJsonMappings.ANNOTATIONS.write(task.getAnnotations()));
    } else {
      json.raw(",\"Labels\":{}");
    }
    json.raw(",\"Spec\":").raw(TaskJsonMappings.SPEC_OF_TASK.bytes(task.getSpec()));
    unlessEmpty(",\"ServiceID\":", task.getServiceId());
    if (task.getSlot() != 0) {
      json.raw(",\"Slot\":").unsigned(task.getSlot());
    }
    unlessEmpty(",\"NodeID\":", task.getNodeId());
    status(task.getStatus());
    state(",\"DesiredState\":", task.getDesiredStateValue());
    if (task.getNetworksCount() > 0) {
      attachments(task.getNetworksList());
    }
    if (task.getAssignedGenericResourcesCount() > 0) {
      array(
          ",\"GenericResources\":",
          task.getAssignedGenericResourcesList(),
          CommonJsonMappings.GENERIC_RESOURCE);
    }
    if (task.hasJobIteration()) {
      version(",\"JobIteration\":", task.getJobIteration());
    }
    unlessEmpty(",\"Reason\":", task.getReason());
    if (task.getVolumesCount() > 0) {
      array(",\"Volumes\":", task.getVolumesList(), TaskJsonMappings.VOLUME);
      json.raw("}");
    } else {
      json.raw(",\"Volumes\":null}");
    }
  }

  private void meta(Meta meta) {
    version(",\"Version\":", meta.getVersion());
    time(",\"CreatedAt\":", meta.getCreatedAt());
    time(",\"UpdatedAt\":", meta.getUpdatedAt());
  }

  private void status(TaskStatus status) throws IOException {
    time(",\"Status\":{\"Timestamp\":", status.getTimestamp());
    state(",\"State\":", status.getStateValue());
    unlessEmpty(",\"Message\":", status.getMessage());
    unlessEmpty(",\"Err\":", status.getErr());
    if (status.hasContainer()) {
      ContainerStatus container = status.getContainer();
      json.raw(",\"ContainerStatus\":{\"ContainerID\":").string(container.getContainerId());
      json.raw(",\"PID\":").number(container.getPid());
      json.raw(",\"ExitCode\":").number(container.getExitCode()).raw("}");
    }
    if (status.getPortStatus().getPortsCount() > 0) {
      json.raw(",\"PortStatus\":")
          .value(TaskJsonMappings.PORT_STATUS.write(status.getPortStatus()));
      json.raw("}");
    } else {
      json.raw(",\"PortStatus\":{}}");
    }
  }

  private void attachments(List<NetworkAttachment> attachments) throws IOException {
    String before = ",\"NetworksAttachments\":[";
    for (NetworkAttachment attachment : attachments) {
      json.raw(before).raw("{\"Network\":");
      json.raw(NetworkJsonMappings.NETWORK_OF_TASK.bytes(attachment.getNetwork()));
      int addresses = attachment.getAddressesCount();
      for (int i = 0; i < addresses; i++) {
        json.raw(i == 0 ? ",\"Addresses\":[" : ",").string(attachment.getAddresses(i));
      }
      json.raw(addresses == 0 ? "}" : "]}");
      before = ",";
    }
    json.raw("]");
  }

  private void array(String prefix, List<? extends Message> elements, ProtobufJsonMapping mapping)
      throws IOException {
    json.raw(prefix).raw("[");
    for (int i = 0; i < elements.size(); i++) {
      json.raw(i == 0 ? "" : ",").value(mapping.write(elements.get(i)));
    }
    json.raw("]");
  }

  private void version(String prefix, Version version) {
    json.raw(prefix);
    if (version.getIndex() == 0) {
      json.raw("{}");
    } else {
      json.raw("{\"Index\":").unsigned(version.getIndex()).raw("}");
    }
  }

  private void time(String prefix, Timestamp time) {
    json.raw(prefix).raw("\"").raw(ApiTimeFormatter.rfc3339(time)).raw("\"");
  }

  private void state(String prefix, int number) throws IOException {
    json.raw(prefix).string(STATES.nameOf(number));
  }

  private void unlessEmpty(String prefix, String text) throws IOException {
    if (!text.isEmpty()) {
      json.raw(prefix).string(text);
    }
  }
}
