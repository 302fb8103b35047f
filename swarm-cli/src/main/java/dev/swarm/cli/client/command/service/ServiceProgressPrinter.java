package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.client.command.framework.ProgressDisplay.Line;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Shows the progress of services, and prints each warning, failure and advice once. */
public final class ServiceProgressPrinter {
  private static final int WARNINGS_MAX = 50;

  private final CommandContext context;
  private final ProgressDisplay display;
  private final boolean showsLogs;
  private final Map<String, ProgressDisplay> displays = new HashMap<>();
  private final Set<String> verifying = new HashSet<>();
  private final Set<String> warnings = new HashSet<>();
  private final Set<String> printed = new HashSet<>();

  /**
   * Creates a printer.
   *
   * @param showsLogs whether to print the last log lines of a failed task
   */
  public ServiceProgressPrinter(CommandContext context, boolean quiet, boolean showsLogs) {
    this.context = context;
    this.display = ProgressDisplay.of(context, quiet);
    this.showsLogs = showsLogs;
  }

  /**
   * Shows a service's current progress.
   *
   * @param alone whether no other service is shown, so that the lines need no prefix
   */
  public void show(ServiceProgress service, boolean alone) {
    ProgressDisplay own =
        alone ? display : displays.computeIfAbsent(service.getName(), display::of);
    service.getWarningsList().stream()
        .filter(text -> warnings.size() < WARNINGS_MAX && warnings.add(text))
        .forEach(text -> context.warn(Printable.of("Warning: " + text)));
    if (!service.getRollbackCause().isEmpty()) {
      own.show(Line.plain("rollback", "update rolled back: " + service.getRollbackCause()));
    }
    Progress progress = service.getProgress();
    if (service.getJob()
        && progress.getState() == Progress.State.DONE
        && !progress.getMessage().isEmpty()) {
      own.show(Line.plain("verify", Printable.of(progress.getMessage()))); // it has a schedule
      return;
    }
    if (!service.getReplaced() || !service.getRollbackCause().isEmpty()) {
      own.show(ServiceProgressLines.of(service));
    }
    switch (service.getProgress().getState()) {
      case WAITING -> showWaiting(service, own);
      case DONE -> showDone(service, own);
      case FAILED, UNRECOGNIZED -> showFailure(service);
    }
  }

  private void showWaiting(ServiceProgress service, ProgressDisplay own) {
    if (service.getHeld()) {
      own.show(Line.plain("verify", service.getProgress().getMessage()));
    }
    if (service.hasStableIn()) {
      verifying.add(service.getName());
      int seconds =
          Math.toIntExact(Math.ceilDiv(Durations.toJava(service.getStableIn()).toMillis(), 1000));
      own.countdown(
          Line.plain(
              "verify", "Waiting " + seconds + " seconds to verify that tasks are stable..."),
          seconds);
    } else if (verifying.remove(service.getName())) {
      own.show(Line.plain("verify", "Detected task failure"));
      own.restart("verify");
    }
    String remedy =
        service.getAdvice().isEmpty()
            ? """
            Run 'swarm service ps --no-trunc %1$s' and 'swarm service logs %1$s' for the cause. Fix the service \
            with 'swarm service update', or remove it with 'swarm service rm %1$s'.\
            """
                .formatted(service.getName())
            : service.getAdvice();
    String advice =
        "Tasks of service %s are failing repeatedly and being restarted. %s Ctrl-C stops waiting and does not affect the service."
            .formatted(service.getName(), remedy);
    if (service.getCrashLoop() && printed.add(advice)) {
      context.warn(advice);
      showLogs(service);
    }
  }

  private void showDone(ServiceProgress service, ProgressDisplay own) {
    verifying.remove(service.getName());
    if (service.getGoal() != ServiceProgressRequest.Goal.STARTED) {
      String outcome =
          "Service " + service.getName() + (service.getExited() ? " complete" : " converged");
      own.show(Line.plain("verify", service.getJob() ? "job complete" : outcome));
    }
    if (!service.getRollback().isEmpty()) {
      own.show(Line.plain("rollback", service.getRollback()));
    }
  }

  /** Prints why a service failed, unless that was printed before. */
  public void showFailure(ServiceProgress service) {
    if (printed.add(service.getProgress().getMessage())) {
      context.warn(Printable.lines(service.getProgress().getMessage()));
      if (!service.getAdvice().isEmpty()) {
        context.warn(service.getAdvice());
      }
      showLogs(service);
    }
  }

  private void showLogs(ServiceProgress service) {
    if (showsLogs
        && !service.getFailedTaskId().isEmpty()
        && printed.add(service.getFailedTaskId())) {
      new FailedTaskLogPrinter(context, service.getName()).print(service.getFailedTaskId());
    }
  }
}
