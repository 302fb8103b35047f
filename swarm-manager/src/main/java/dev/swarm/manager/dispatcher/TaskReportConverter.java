package dev.swarm.manager.dispatcher;

import dev.swarm.core.control.node.Returned;
import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.v1.TellTasksRequest;
import dev.swarm.v1.ToldTask;

/**
 * Converts a node's task list from protobuf to model objects. Nodes send this list after the
 * cluster is restored from a backup.
 */
final class TaskReportConverter {
  private TaskReportConverter() {}

  static Returned read(NodeId node, TellTasksRequest request) {
    return new Returned(
        node, request.getTasksList().stream().map(TaskReportConverter::read).toList());
  }

  private static Returned.Told read(ToldTask task) {
    return new Returned.Told(
        new TaskId(task.getId()),
        new ServiceId(task.getServiceId()),
        task.getServiceName(),
        task.getSpecVersion(),
        task.getSlot(),
        task.getRuns(),
        task.getNetworksList().stream()
            .map(attachment ->
                new Attachment(attachment.getNetworkId(), attachment.getAddressesList()))
            .toList());
  }
}
