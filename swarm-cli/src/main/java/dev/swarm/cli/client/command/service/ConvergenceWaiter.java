package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Blocks a command such as {@code service update} until the service's tasks have stayed running for
 * its {@code --update-monitor} period, and shows progress. Stops early if all tasks have ended
 * without replacement or the update pauses. {@link ServiceGroupWaiter} drives the polling.
 */
public final class ConvergenceWaiter {
  private static final long MONITOR_NANOS = Defaults.UPDATE_MONITOR.toNanos();
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final int FAILURES_KEPT_MAX = 1000;

  /** After this many failures in one slot, the client prints troubleshooting advice. */
  private static final int FAILURES_TO_ADVISE = 3;

  private final CommandContext commandContext;
  private final WatchedService service;
  private final WaitOptions options;
  private final ProgressDisplay progressDisplay;
  private final FailedTaskLogPrinter logs;
  private final TaskWarningPrinter warnings;
  private final Map<String, JsonNode> failures = new LinkedHashMap<>();
  private JsonNode spec = Json.object();
  private long monitorNanos = MONITOR_NANOS;
  private boolean converged;
  private boolean rollingBack;

  /** Why the update was rolled back, unless this command asked for the rollback. */
  private Optional<String> rollbackCause = Optional.empty();

  private boolean advised;
  private List<JsonNode> lastTasks = List.of();
  private Optional<String> failure = Optional.empty();
  private Optional<Long> convergedAt = Optional.empty();
  private Optional<Long> allEndedSince = Optional.empty();
  private Optional<FinalOutcome> ending = Optional.empty();
  private Optional<Line> epilogue = Optional.empty();

  /** The state that ends the wait for a service, from the weakest to the strongest. */
  public enum Goal {
    /** Every task has started, even if it has not passed its health check yet. */
    STARTED,
    /** Every task is running and stable, or the job is complete. */
    CONVERGED,
    /** Every task has exited with code 0. */
    COMPLETED
  }

  /**
   * A service to wait for.
   *
   * @param name the service's name as the user gave it
   * @param beforeUpdate the service before this command updated it; empty after a create, a scale
   *     or an explicit rollback
   */
  public record WatchedService(String id, String name, Optional<JsonNode> beforeUpdate, Goal goal) {
    public WatchedService(String id, String name) {
      this(id, name, Optional.empty(), Goal.CONVERGED);
    }

    public WatchedService until(Goal other) {
      return new WatchedService(id, name, beforeUpdate, other);
    }

    /**
     * Describes a just-updated service, given its JSON from before the update. Waiting for it fails
     * if the update is rolled back.
     */
    public static WatchedService updated(JsonNode before, String name) {
      return new WatchedService(
          before.path("ID").asText(), name, Optional.of(before), Goal.CONVERGED);
    }
  }

  ConvergenceWaiter(
      CommandContext commandContext,
      WatchedService service,
      WaitOptions options,
      ProgressDisplay progressDisplay) {
    this.commandContext = commandContext;
    this.service = service;
    this.options = options;
    this.progressDisplay = progressDisplay;
    this.warnings =
        new TaskWarningPrinter(commandContext, new ObjectNameCache(commandContext, true));
    this.logs = new FailedTaskLogPrinter(commandContext, service);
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
    return ServiceGroupWaiter.await(commandContext, services, WaitOptions.plain(quiet)).isEmpty()
        ? 0
        : 1;
  }

  WatchedService service() {
    return service;
  }

  /** Returns the error message that ended the wait; empty unless the wait failed. */
  Optional<String> failure() {
    return failure;
  }

  /** Ends the wait with an error that says what the service was waiting for. */
  void timeOut(String limit) throws IOException {
    String why = rollbackCause.isPresent() ? rollbackCause.get() : obstacle();
    failed("timed out after " + limit + " waiting for service " + service.name() + ": " + why);
  }

  private String obstacle() throws IOException {
    return converged
        ? "its tasks are running, but "
            + (service.goal() == Goal.COMPLETED
                ? "have not exited"
                : "the update's monitor period has not elapsed")
        : UpdateFailureExplainer.obstacle(commandContext, service.name(), lastTasks);
  }

  /**
   * Fetches the service and shows its progress. Returns the exit code once it has converged or
   * failed; empty to keep waiting.
   */
  OptionalInt step(ActiveNodeCache nodes) throws IOException {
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
    if (converged && !awaitsExit() && nanoTime() - convergedAt.orElse(nanoTime()) >= monitorNanos) {
      if (ending.filter(FinalOutcome::failed).isPresent()) {
        return failed(ending.get().reason());
      }
      progressDisplay.show(Line.plain("verify", "Service " + service.name() + " converged"));
      epilogue.ifPresent(progressDisplay::show);
      return finished();
    }
    return pollTasks(now, nodes);
  }

  /** A service that is scaled to zero has no task that could exit. */
  private boolean awaitsExit() {
    return service.goal() == Goal.COMPLETED
        && rollbackCause.isEmpty()
        && spec.at("/Mode/Replicated/Replicas").asLong(1) > 0;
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
        if (!converged && ending.isEmpty() && !awaitsExit()) {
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
  private OptionalInt finished() throws IOException {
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

  private OptionalInt failed(String message) throws IOException {
    failure = Optional.of(message);
    commandContext.err().print(message + "\n");
    printLogs();
    return OptionalInt.of(1);
  }

  private void printLogs() throws IOException {
    if (options.showsLogs()) {
      logs.print();
    }
  }

  /**
   * Fetches the service's tasks and shows progress. Returns the command's exit code if all tasks
   * have ended permanently or the job is complete; empty to keep waiting.
   */
  private OptionalInt pollTasks(JsonNode now, ActiveNodeCache nodes) throws IOException {
    List<JsonNode> tasks = tasks(now);
    lastTasks = tasks;
    warnings.print(tasks);
    ServiceConvergenceProgress view =
        ServiceConvergenceProgress.of(now, tasks, nodes.ids(), rollingBack);
    progressDisplay.show(view.lines());
    ending = view.ending();
    if (ending.isPresent() && ending.get().all() && !isUpdating(now)) {
      return handleAllTasksEnded(ending.get());
    }
    allEndedSince = Optional.empty();
    if (options.failsOnCrashLoop() && newFailures(now, tasks, nodes) >= FAILURES_TO_ADVISE) {
      return failed(
          "tasks of service "
              + service.name()
              + " are failing repeatedly: "
              + UpdateFailureExplainer.obstacle(commandContext, service.name(), tasks));
    }
    advise(view.failures());
    if (service.goal() == Goal.STARTED && !rollingBack && haveStarted(now, tasks, nodes)) {
      return OptionalInt.of(0);
    }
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
    if (wait >= 0 && !awaitsExit()) {
      int seconds = Math.toIntExact(Math.ceilDiv(wait, SECOND_NANOS));
      progressDisplay.countdown(
          Line.plain(
              "verify", "Waiting " + seconds + " seconds to verify that tasks are stable..."),
          seconds);
    }
    return OptionalInt.empty();
  }

  /** Ignores the failed tasks that an earlier update to the same spec left in the history. */
  private int newFailures(JsonNode now, List<JsonNode> tasks, ActiveNodeCache nodes)
      throws IOException {
    long since = service.beforeUpdate().map(UpdateFailureExplainer::version).orElse(-1L);
    List<JsonNode> recent =
        tasks.stream().filter(task -> UpdateFailureExplainer.version(task) > since).toList();
    return ServiceConvergenceProgress.of(now, recent, nodes.ids(), rollingBack).failures();
  }

  /** Returns whether the service would count as converged if its started tasks were done. */
  private static boolean haveStarted(JsonNode now, List<JsonNode> tasks, ActiveNodeCache nodes)
      throws IOException {
    String done = now.path("JobStatus").isObject() ? "complete" : "running";
    List<JsonNode> advanced = new ArrayList<>();
    for (JsonNode task : tasks) {
      ObjectNode copy = task.deepCopy();
      if (List.of("starting", "running").contains(task.at("/Status/State").asText())) {
        copy.putObject("Status").put("State", done);
      }
      advanced.add(copy);
    }
    ServiceConvergenceProgress view =
        ServiceConvergenceProgress.of(now, advanced, nodes.ids(), false);
    return view.converged() && view.ending().filter(FinalOutcome::failed).isEmpty();
  }

  private static boolean isUpdating(JsonNode service) {
    String state = service.path("UpdateStatus").path("State").asText();
    return state.equals("updating") || state.equals("rollback_started");
  }

  /**
   * Returns the exit code once all of the service's tasks have been stopped for a second with no
   * replacement; until then, empty.
   */
  private OptionalInt handleAllTasksEnded(FinalOutcome how) throws IOException {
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

  private void advise(int failuresInOnePlace) throws IOException {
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
    printLogs();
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
