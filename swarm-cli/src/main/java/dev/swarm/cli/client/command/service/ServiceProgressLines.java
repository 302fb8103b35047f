package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.framework.ProgressDisplay.Line;
import dev.swarm.cli.client.render.TaskErrorShortener;
import dev.swarm.core.base.text.Printable;
import dev.swarm.v1.ServiceProgress;
import docker.swarmkit.v1.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats a service's progress as the lines that Docker's client shows. */
final class ServiceProgressLines {
  private static final int REPLICAS_LISTED_MAX = 20;
  private static final int ERROR_WIDTH_MAX = 75;
  private static final List<TaskState> LIFECYCLE =
      List.of(
          TaskState.NEW,
          TaskState.PENDING,
          TaskState.ASSIGNED,
          TaskState.ACCEPTED,
          TaskState.PREPARING,
          TaskState.READY,
          TaskState.STARTING,
          TaskState.RUNNING,
          TaskState.COMPLETE);

  private ServiceProgressLines() {}

  static List<Line> of(ServiceProgress service) {
    List<Line> lines = new ArrayList<>();
    String counts = service.getDone() + " out of " + service.getTotal();
    if (service.getJob()) {
      lines.add(
          new Line(
              "job progress",
              counts + " complete",
              Math.min(service.getDone(), service.getTotal()),
              service.getTotal()));
      if (!service.getGlobal()) {
        lines.add(
            Line.plain(
                "active tasks",
                service.getActive() + " out of " + service.getActiveMax() + " tasks"));
      }
    } else {
      lines.add(
          Line.plain(
              "overall progress",
              (service.getRollback().isEmpty() ? "" : "rolling back update: ")
                  + counts
                  + " tasks"));
    }
    service.getReplicasList().forEach(replica -> lines.add(line(replica, service.getJob())));
    if (!service.getGlobal() && !service.getJob() && service.getTotal() <= REPLICAS_LISTED_MAX) {
      for (int missing = service.getReplicasCount() + 1; missing <= service.getTotal(); missing++) {
        lines.add(Line.plain(missing + "/" + service.getTotal(), ""));
      }
    }
    if (service.getBlocked()
        && service.getReplicasList().stream().allMatch(replica -> replica.getError().isEmpty())) {
      lines.add(Line.plain("waiting", truncate(service.getProgress().getMessage())));
    }
    return lines;
  }

  private static Line line(ServiceProgress.Replica replica, boolean job) {
    if (!replica.getError().isEmpty()) {
      return Line.plain(
          replica.getLabel(), truncate(replica.getError() + tries(replica.getFailures())));
    }
    String state = "%-9s".formatted(replica.getState().name().toLowerCase(Locale.ROOT));
    int steps = job ? LIFECYCLE.size() : LIFECYCLE.size() - 1;
    int reached = LIFECYCLE.indexOf(replica.getState()) + 1;
    return reached == 0 || reached > steps || replica.getStopping()
        ? Line.plain(replica.getLabel(), state)
        : new Line(replica.getLabel(), state, reached, steps);
  }

  private static String tries(int failures) {
    return switch (failures) {
      case 0 -> "";
      case 1 -> " (tried once)";
      case 2 -> " (tried twice)";
      default -> " (tried repeatedly)";
    };
  }

  static String truncate(String error) {
    return TaskErrorShortener.shortenLine(Printable.of(error), ERROR_WIDTH_MAX);
  }
}
