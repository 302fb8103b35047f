package dev.swarm.worker.agent.task;

import dev.swarm.v1.TellTasksRequest;
import dev.swarm.v1.ToldPlace;
import dev.swarm.v1.ToldTask;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;

/** Builds the report of this node's tasks for managers that were restored from a backup. */
public final class ToldTasks {
  private ToldTasks() {}

  public static TellTasksRequest of(String sessionId, TaskSet tasks) {
    TellTasksRequest.Builder request = TellTasksRequest.newBuilder().setSessionId(sessionId);
    for (Task task : tasks.tasks()) {
      boolean runs =
          task.getDesiredState().getNumber() <= TaskState.RUNNING_VALUE
              && tasks
                  .status(task.getId())
                  .filter(status -> status.getState().getNumber() <= TaskState.RUNNING_VALUE)
                  .isPresent();
      request.addTasks(toReport(task, runs));
    }
    return request.build();
  }

  private static ToldTask toReport(Task task, boolean runs) {
    ToldTask.Builder report =
        ToldTask.newBuilder()
            .setId(task.getId())
            .setServiceId(task.getServiceId())
            .setServiceName(task.getServiceAnnotations().getName())
            .setSpecVersion(task.getSpecVersion().getIndex())
            .setSlot(Math.toIntExact(task.getSlot()))
            .setRuns(runs);
    for (NetworkAttachment attachment : task.getNetworksList()) {
      report.addNetworks(
          ToldPlace.newBuilder()
              .setNetworkId(attachment.getNetwork().getId())
              .addAllAddresses(attachment.getAddressesList()));
    }
    return report.build();
  }
}
