package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.InterruptHook;
import dev.swarm.cli.client.command.framework.ObjectNameCache;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.client.command.task.TaskWarningPrinter;
import dev.swarm.cli.client.render.ServiceConvergenceProgress;
import dev.swarm.cli.client.render.ServiceConvergenceProgress.FinalOutcome;
import dev.swarm.cli.client.render.ServiceConvergenceProgress.Line;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.core.spec.Defaults;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Blocks a command such as {@code service update} until the service's tasks have stayed running for
 * its {@code --update-monitor} period. Polls the daemon every 200 ms and shows progress. Stops
 * early if all tasks have ended without replacement, the update pauses or the user presses Ctrl-C.
 */
public final class ConvergenceWaiter {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final long MONITOR_NANOS = Defaults.UPDATE_MONITOR.toNanos();
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final int FAILURES_KEPT_MAX = 1000;

  /** After this many failures in one slot, the client prints troubleshooting advice. */
  private static final int FAILURES_TO_ADVISE = 3;

  private final CommandContext commandContext;
  private final WatchedService service;
  private final ProgressDisplay progressDisplay;
  private final TaskWarningPrinter warnings;
  private final Map<String, JsonNode> failures = new LinkedHashMap<>();
  private JsonNode spec = Json.object();
  private long monitorNanos = MONITOR_NANOS;
  private boolean converged;
  private boolean rollingBack;

  /** Why the update was rolled back, unless this command asked for the rollback. */
  private Optional<String> rollbackCause = Optional.empty();

  private boolean advised;
  private Optional<Long> convergedAt = Optional.empty();
  private Optional<Long> allEndedSince = Optional.empty();
  private Optional<FinalOutcome> ending = Optional.empty();
  private Optional<Line> epilogue = Optional.empty();

  /**
   * A service to wait for.
   *
   * @param name the service's name as the user gave it
   * @param beforeUpdate the service before this command updated it; empty after a create, a scale
   *     or an explicit rollback
   */
  public record WatchedService(String id, String name, Optional<JsonNode> beforeUpdate) {
    public WatchedService(String id, String name) {
      this(id, name, Optional.empty());
    }

    /**
     * Describes a just-updated service, given its JSON from before the update. Waiting for it fails
     * if the update is rolled back.
     */
    public static WatchedService updated(JsonNode before, String name) {
      return new WatchedService(before.path("ID").asText(), name, Optional.of(before));
    }
  }

  private ConvergenceWaiter(
      CommandContext commandContext, WatchedService service, ProgressDisplay progressDisplay) {
    this.commandContext = commandContext;
    this.service = service;
    this.progressDisplay = progressDisplay;
    this.warnings =
        new TaskWarningPrinter(commandContext, new ObjectNameCache(commandContext, true));
  }

  /**
   * Waits until the service's tasks are running and stable.
   *
   * @return the exit code: 1 if the update was paused or rolled back, or tasks failed permanently
   */
  public static int await(CommandContext commandContext, WatchedService service, boolean quiet)
      throws IOException {
    return await(commandContext, List.of(service), quiet);
  }

  /**
   * Waits until the tasks of all the services are running and stable, polling each service in turn.
   *
   * @return the exit code: 1 if the wait failed for any service, otherwise 0
   */
  public static int await(
      CommandContext commandContext, List<WatchedService> services, boolean quiet)
      throws IOException {
    ProgressDisplay.OutputMode outputMode =
        quiet
            ? ProgressDisplay.OutputMode.SILENT
            : commandContext.clientEnvironment().terminal()
                ? ProgressDisplay.OutputMode.TERMINAL
                : ProgressDisplay.OutputMode.PLAIN;
    ProgressDisplay progressDisplay = new ProgressDisplay(commandContext.out(), outputMode);
    List<ConvergenceWaiter> open = new ArrayList<>();
    UnconvergedServiceTracker waits = new UnconvergedServiceTracker(services);
    for (WatchedService service : services) {
      open.add(
          new ConvergenceWaiter(
              commandContext,
              service,
              services.size() == 1 ? progressDisplay : progressDisplay.of(service.name())));
    }
    try (InterruptHook _ = InterruptHook.install(commandContext.out(), waits::interruptMessage)) {
      int code = 0;
      while (true) {
        ActiveNodeCache nodes = new ActiveNodeCache(commandContext);
        for (ConvergenceWaiter each : List.copyOf(open)) {
          OptionalInt ended = each.step(nodes);
          if (ended.isPresent()) {
            code = Math.max(code, ended.getAsInt());
            open.remove(each);
            waits.ended(each.service);
          }
        }
        if (open.isEmpty()) {
          return code;
        }
        commandContext.clientEnvironment().sleeper().sleep(POLL_INTERVAL);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return 1;
    }
  }

  /**
   * Fetches the service and shows its progress. Returns the exit code once it has converged or
   * failed; empty to keep waiting.
   */
  private OptionalInt step(ActiveNodeCache nodes) throws IOException {
    JsonNode now = commandContext.service(service.id());
    if (!now.path("Spec").equals(spec)) {
      spec = now.path("Spec");
      failures.clear();
      advised = false;
    }
    long monitor = now.path("Spec").path("UpdateConfig").path("Monitor").asLong();
    monitorNanos = monitor > 0 ? monitor : MONITOR_NANOS;
    OptionalInt ended = update(now);
    if (ended.isPresent()) {
      return ended;
    }
    if (converged && nanoTime() - convergedAt.orElse(nanoTime()) >= monitorNanos) {
      if (ending.filter(FinalOutcome::failed).isPresent()) {
        return failed(ending.get().reason());
      }
      progressDisplay.show(Line.plain("verify", "Service " + service.name() + " converged"));
      epilogue.ifPresent(progressDisplay::show);
      return finished();
    }
    return pollTasks(now, nodes);
  }

  private long nanoTime() {
    return commandContext.clientEnvironment().sleeper().nanoTime();
  }

  /**
   * Returns the exit code if the service's update status ends the wait; empty to keep waiting. The
   * wait ends if the update or its rollback paused, the update failed and was rolled back, or it
   * completed before this client saw the tasks converge or end.
   */
  private OptionalInt update(JsonNode now) throws IOException {
    JsonNode status = now.path("UpdateStatus");
    String message = status.path("Message").asText();
    switch (status.path("State").asText()) {
      case "updating" -> rollingBack = false;
      case "completed" -> {
        // The daemon has already monitored the new tasks for the same period.
        if (!converged && ending.isEmpty()) {
          return finished();
        }
      }
      case "paused" -> {
        return stopped("update", message, UpdateFailureExplainer.advice(service.name()));
      }
      case "rollback_started" -> {
        if (!rollingBack && !message.isEmpty()) {
          String why = UpdateFailureExplainer.cause(commandContext, service.name(), message);
          boolean failed =
              UpdateFailureExplainer.isCause(message) || service.beforeUpdate().isPresent();
          rollbackCause = failed ? Optional.of(why) : Optional.empty();
          progressDisplay.show(
              Line.plain("rollback", failed ? "update rolled back: " + why : message));
        }
        rollingBack = true;
      }
      case "rollback_paused" -> {
        return stopped(
            "rollback", message, UpdateFailureExplainer.adviceOnRollback(service.name()));
      }
      case "rollback_completed" -> {
        // A rollback that has no task to restart, as under start-first, ends between two polls.
        Optional<JsonNode> before =
            service.beforeUpdate().filter(old -> !old.path("UpdateStatus").equals(status));
        if (rollbackCause.isEmpty() && before.isPresent()) {
          rollbackCause =
              Optional.of(
                  UpdateFailureExplainer.afterRollback(
                      commandContext, service.name(), before.get(), now));
        }
        if (rollbackCause.isPresent()) {
          progressDisplay.show(Line.plain("rollback", message));
          return finished();
        }
        if (!converged) {
          epilogue = Optional.of(Line.plain("rollback", message));
        }
        rollingBack = true;
      }
      default -> {}
    }
    return OptionalInt.empty();
  }

  private OptionalInt stopped(String what, String message, String advice) throws IOException {
    String why = UpdateFailureExplainer.cause(commandContext, service.name(), message);
    String update =
        rollbackCause.map(cause -> "The update was rolled back: " + cause + "\n").orElse("");
    return failed("service " + what + " paused: " + why + "\n" + update + advice);
  }

  /** Returns the exit code for a converged service: 0, or 1 if its update was rolled back. */
  private OptionalInt finished() {
    return rollbackCause.isEmpty()
        ? OptionalInt.of(0)
        : failed(
            "the update of service "
                + service.name()
                + " was rolled back: "
                + rollbackCause.get()
                + "\n"
                + "The service has its previous specification. Fix the cause and update it"
                + " again.");
  }

  private OptionalInt failed(String message) {
    commandContext.err().print(message + "\n");
    return OptionalInt.of(1);
  }

  /**
   * Fetches the service's tasks and shows progress. Returns the command's exit code if all tasks
   * have ended permanently or the job is complete; empty to keep waiting.
   */
  private OptionalInt pollTasks(JsonNode now, ActiveNodeCache nodes) throws IOException {
    List<JsonNode> tasks = tasks(now);
    warnings.print(tasks);
    ServiceConvergenceProgress view =
        ServiceConvergenceProgress.of(now, tasks, nodes.ids(), rollingBack);
    progressDisplay.show(view.lines());
    ending = view.ending();
    if (ending.isPresent() && ending.get().all() && !isUpdating(now)) {
      return handleAllTasksEnded(ending.get());
    }
    allEndedSince = Optional.empty();
    advise(view.failures());
    converged = view.converged();
    if (!converged) {
      if (convergedAt.isPresent()) {
        progressDisplay.show(Line.plain("verify", "Detected task failure"));
        progressDisplay.restart("verify");
      }
      convergedAt = Optional.empty();
      return OptionalInt.empty();
    }
    if (now.path("JobStatus").isObject()) {
      progressDisplay.show(Line.plain("verify", "job complete"));
      return OptionalInt.of(0);
    }
    long since = convergedAt.orElse(nanoTime());
    convergedAt = Optional.of(since);
    long wait = monitorNanos - (nanoTime() - since);
    if (wait >= 0) {
      int seconds = Math.toIntExact(Math.ceilDiv(wait, SECOND_NANOS));
      progressDisplay.countdown(
          Line.plain(
              "verify", "Waiting " + seconds + " seconds to verify that tasks are stable..."),
          seconds);
    }
    return OptionalInt.empty();
  }

  private static boolean isUpdating(JsonNode service) {
    String state = service.path("UpdateStatus").path("State").asText();
    return state.equals("updating") || state.equals("rollback_started");
  }

  /**
   * Returns the exit code once all of the service's tasks have been stopped for a second with no
   * replacement; until then, empty.
   */
  private OptionalInt handleAllTasksEnded(FinalOutcome how) {
    long since = allEndedSince.orElse(nanoTime());
    allEndedSince = Optional.of(since);
    if (nanoTime() - since < SECOND_NANOS) {
      return OptionalInt.empty();
    }
    if (how.failed()) {
      return failed(how.reason());
    }
    progressDisplay.show(Line.plain("verify", "Service " + service.name() + " complete"));
    return finished();
  }

  private void advise(int failuresInOnePlace) {
    if (advised || failuresInOnePlace < FAILURES_TO_ADVISE) {
      return;
    }
    advised = true;
    String name = service.name();
    commandContext
        .err()
        .print(
            """
            Tasks of service %s are failing repeatedly and being restarted. Run 'swarm service ps --no-trunc %s' \
            and 'swarm service logs %s' for the cause. Fix the service with 'swarm service update', or remove it \
            with 'swarm service rm %s'. Ctrl-C stops waiting and does not affect the service.
            """
                .formatted(name, name, name, name));
  }

  /**
   * Fetches the tasks of the service's current spec, and adds the failed tasks seen in earlier
   * polls.
   */
  private List<JsonNode> tasks(JsonNode now) throws IOException {
    ObjectNode filters = Json.object();
    CommandContext.filter(filters, "service", now.path("ID").asText());
    CommandContext.filter(filters, "_up-to-date", "true");
    Map<String, JsonNode> tasks = new LinkedHashMap<>(failures);
    for (JsonNode task :
        commandContext.api().get(CommandContext.filtered(RequestTarget.of("tasks"), filters))) {
      String id = task.path("ID").asText();
      tasks.put(id, task);
      if (ServiceConvergenceProgress.isFailed(task)
          && (failures.containsKey(id) || failures.size() < FAILURES_KEPT_MAX)) {
        failures.put(id, task);
      }
    }
    return List.copyOf(tasks.values());
  }
}
