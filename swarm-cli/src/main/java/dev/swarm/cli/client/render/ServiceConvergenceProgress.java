package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.text.Printable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A service's progress towards its desired state, with the progress lines to display.
 *
 * @param converged whether every desired task is running or has ended permanently, or every task of
 *     a job is complete
 * @param failures the most failed tasks of any one replica that is being restarted
 * @param ending present if any replica has exited and will not be restarted; for a job, only if
 *     such a replica failed
 */
public record ServiceConvergenceProgress(
    List<Line> lines, boolean converged, int failures, Optional<FinalOutcome> ending) {
  /**
   * The outcome of a service's tasks that have exited and will not be restarted.
   *
   * @param all whether this applies to every replica
   * @param reason the error message; empty if none of these tasks failed
   */
  public record FinalOutcome(boolean all, String reason) {
    public boolean failed() {
      return !reason.isEmpty();
    }
  }

  /** The current and failed tasks of one replica, or of one node for a global service. */
  private record SlotHistory(JsonNode current, List<JsonNode> failed, boolean ended) {
    static SlotHistory of(List<JsonNode> tasks) {
      JsonNode current = tasks.getFirst();
      for (JsonNode task : tasks) {
        current = ServiceConvergenceProgress.current(current, task);
      }
      List<JsonNode> failed = tasks.stream().filter(ServiceConvergenceProgress::isFailed).toList();
      boolean over = tasks.stream().allMatch(task -> state(task) >= COMPLETE);
      JsonNode shown = over ? newest(tasks) : current;
      return new SlotHistory(shown, failed, over && state(shown) != SHUTDOWN);
    }

    private static JsonNode newest(List<JsonNode> tasks) {
      return tasks.stream()
          .max(Comparator.comparing((JsonNode task) -> task.path("CreatedAt").asText()))
          .orElseThrow();
    }

    boolean isCompleted() {
      return ended && state(current) == COMPLETE;
    }

    boolean isPermanentlyFailed() {
      return ended && isFailed(current);
    }

    /** Returns whether a task has failed and its replacement is not running yet. */
    boolean isRetrying() {
      return !ended && !failed.isEmpty() && state(current) < RUNNING;
    }

    String error() {
      return failed.isEmpty() ? "" : newest(failed).path("Status").path("Err").asText();
    }
  }

  /**
   * One progress line, {@code id: text}, with a progress bar if {@code barTotal} is not 0.
   *
   * @param id the line's label; a line replaces an earlier line with the same label
   */
  public record Line(String id, String text, int bar, int barTotal) {
    public static Line plain(String id, String text) {
      return new Line(id, text, 0, 0);
    }
  }

  private static final List<String> STATES =
      List.of(
          "new",
          "allocated",
          "pending",
          "assigned",
          "accepted",
          "preparing",
          "ready",
          "starting",
          "running",
          "complete",
          "shutdown",
          "failed",
          "rejected");
  private static final int PENDING = STATES.indexOf("pending");
  private static final int RUNNING = STATES.indexOf("running");
  private static final int COMPLETE = STATES.indexOf("complete");
  private static final int SHUTDOWN = STATES.indexOf("shutdown");
  private static final int FAILED = STATES.indexOf("failed");
  private static final int TRIES_COUNTED_MAX = 3;
  private static final int STATE_WIDTH = 9;
  private static final int LINES_MAX = 20;
  private static final int ERROR_WIDTH_MAX = 75;

  /**
   * Computes the progress of a service.
   *
   * @param tasks the service's up-to-date tasks
   * @param activeNodes IDs of the nodes that are not down
   * @param rollingBack whether a rollback is in progress
   */
  public static ServiceConvergenceProgress of(
      JsonNode service, Iterable<JsonNode> tasks, Set<String> activeNodes, boolean rollingBack) {
    JsonNode mode = service.path("Spec").path("Mode");
    if (mode.has("ReplicatedJob") || mode.has("GlobalJob")) {
      return job(service, tasks);
    }
    return mode.has("Global")
        ? global(tasks, activeNodes, rollingBack)
        : replicated(mode.path("Replicated"), tasks, activeNodes, rollingBack);
  }

  private static ServiceConvergenceProgress replicated(
      JsonNode mode, Iterable<JsonNode> tasks, Set<String> activeNodes, boolean rollingBack) {
    long replicas = mode.path("Replicas").asLong(1);
    TreeMap<Long, List<JsonNode>> bySlot = new TreeMap<>();
    for (JsonNode task : tasks) {
      String node = task.path("NodeID").asText();
      boolean counts = node.isEmpty() || activeNodes.contains(node) || state(task) >= COMPLETE;
      if (known(task) && counts) {
        bySlot.computeIfAbsent(task.path("Slot").asLong(), slot -> new ArrayList<>()).add(task);
      }
    }
    List<SlotHistory> places = bySlot.values().stream().map(SlotHistory::of).toList();
    long done =
        places.stream()
            .filter(slotHistory -> hasRunningTask(slotHistory) || slotHistory.ended())
            .count();
    long running = places.stream().filter(ServiceConvergenceProgress::hasRunningTask).count();
    List<Line> lines = new ArrayList<>();
    lines.add(overall(running, replicas, rollingBack));
    if (replicas <= LINES_MAX) {
      for (int i = 0; i < replicas; i++) {
        String id = i + 1 + "/" + replicas;
        lines.add(i < places.size() ? line(id, places.get(i), RUNNING + 1) : Line.plain(id, ""));
      }
    }
    return new ServiceConvergenceProgress(
        lines, done == replicas, failures(places), ending(places, replicas));
  }

  private static ServiceConvergenceProgress global(
      Iterable<JsonNode> tasks, Set<String> activeNodes, boolean rollingBack) {
    TreeMap<String, List<JsonNode>> byNode = new TreeMap<>();
    for (JsonNode task : tasks) {
      if (known(task)) {
        byNode.computeIfAbsent(task.path("NodeID").asText(), id -> new ArrayList<>()).add(task);
      }
    }
    byNode.keySet().retainAll(activeNodes);
    if (byNode.isEmpty()) {
      return waiting("overall progress", "waiting for new tasks");
    }
    TreeMap<String, SlotHistory> places = new TreeMap<>();
    byNode.forEach((node, own) -> places.put(node, SlotHistory.of(own)));
    long running =
        places.values().stream().filter(ServiceConvergenceProgress::hasRunningTask).count();
    long over = places.values().stream().filter(SlotHistory::ended).count();
    List<Line> lines = new ArrayList<>();
    lines.add(overall(running, places.size(), rollingBack));
    if (places.size() <= LINES_MAX) {
      places.forEach(
          (node, slotHistory) ->
              lines.add(line(TableValueFormatter.shortId(node), slotHistory, RUNNING + 1)));
    }
    return new ServiceConvergenceProgress(
        lines,
        running + over == places.size(),
        failures(places.values()),
        ending(places.values(), places.size()));
  }

  private static ServiceConvergenceProgress waiting(String id, String text) {
    return new ServiceConvergenceProgress(
        List.of(Line.plain(id, text)), false, 0, Optional.empty());
  }

  private static ServiceConvergenceProgress job(JsonNode service, Iterable<JsonNode> tasks) {
    long iteration = service.path("JobStatus").path("JobIteration").path("Index").asLong();
    JsonNode replicated = service.path("Spec").path("Mode").path("ReplicatedJob");
    boolean global = !replicated.isObject();
    Map<String, List<JsonNode>> byPlace = new TreeMap<>(NaturalOrderComparator.NATURAL);
    for (JsonNode task : tasks) {
      if (known(task) && task.path("JobIteration").path("Index").asLong() == iteration) {
        String key = global ? task.path("NodeID").asText() : task.path("Slot").asText();
        byPlace.computeIfAbsent(key, k -> new ArrayList<>()).add(task);
      }
    }
    if (global && byPlace.isEmpty()) {
      return waiting("job progress", "waiting for tasks");
    }
    Map<String, SlotHistory> places = new TreeMap<>(NaturalOrderComparator.NATURAL);
    byPlace.forEach((key, own) -> places.put(key, SlotHistory.of(own)));
    long total = global ? places.size() : replicated.path("TotalCompletions").asLong(1);
    long complete = places.values().stream().filter(SlotHistory::isCompleted).count();
    long active = places.values().stream().filter(p -> state(p.current()) < COMPLETE).count();
    List<Line> lines = new ArrayList<>();
    lines.add(
        new Line(
            "job progress",
            complete + " out of " + total + " complete",
            (int) complete,
            (int) total));
    if (!global) {
      long atOnce = Math.min(total - complete, replicated.path("MaxConcurrent").asLong(total));
      lines.add(Line.plain("active tasks", active + " out of " + atOnce + " tasks"));
    }
    if (total <= LINES_MAX) {
      places.forEach(
          (key, slotHistory) -> {
            String id =
                global
                    ? TableValueFormatter.shortId(key)
                    : slotHistory.current().path("Slot").asLong() + 1 + "/" + total;
            lines.add(line(id, slotHistory, COMPLETE + 1));
          });
    }
    boolean stuck = places.values().stream().anyMatch(SlotHistory::isPermanentlyFailed);
    return new ServiceConvergenceProgress(
        lines,
        complete == total,
        failures(places.values()),
        // After a permanent failure the job cannot complete, so the wait ends once all existing
        // slots have ended.
        stuck ? ending(places.values(), places.size()) : Optional.empty());
  }

  private static int failures(Collection<SlotHistory> places) {
    return places.stream()
        .filter(SlotHistory::isRetrying)
        .mapToInt(slotHistory -> slotHistory.failed().size())
        .max()
        .orElse(0);
  }

  private static Optional<FinalOutcome> ending(Collection<SlotHistory> places, long wanted) {
    List<SlotHistory> over = places.stream().filter(SlotHistory::ended).toList();
    if (over.isEmpty()) {
      return Optional.empty();
    }
    List<SlotHistory> bad = over.stream().filter(SlotHistory::isPermanentlyFailed).toList();
    String reason =
        bad.isEmpty()
            ? ""
            : bad.size()
                + " of "
                + wanted
                + (wanted == 1 ? " task" : " tasks")
                + " failed, and the restart policy allows no further attempts: "
                + Printable.of(bad.getFirst().error());
    return Optional.of(new FinalOutcome(over.size() >= wanted, reason));
  }

  private static Line overall(long running, long wanted, boolean rollingBack) {
    String counts = running + " out of " + wanted + " tasks";
    return Line.plain("overall progress", rollingBack ? "rolling back update: " + counts : counts);
  }

  private static Line line(String id, SlotHistory slotHistory, int states) {
    JsonNode task = slotHistory.current();
    String error = task.path("Status").path("Err").asText();
    // A task that waits for its restart delay reports the delay. The previous failure is more
    // useful.
    if (slotHistory.isRetrying() && (error.isEmpty() || state(task) < PENDING)) {
      error = slotHistory.error() + tries(slotHistory.failed().size());
    }
    if (!error.isEmpty()) {
      return Line.plain(id, cut(error));
    }
    int state = state(task);
    boolean shown = state < states && desired(task) <= COMPLETE;
    String name = task.path("Status").path("State").asText();
    String padded = name + " ".repeat(Math.max(0, STATE_WIDTH - name.length()));
    return shown ? new Line(id, padded, state + 1, states) : Line.plain(id, padded);
  }

  private static String tries(int failed) {
    return switch (Math.min(failed, TRIES_COUNTED_MAX)) {
      case 1 -> " (tried once)";
      case TRIES_COUNTED_MAX -> " (tried repeatedly)";
      default -> " (tried twice)";
    };
  }

  private static String cut(String error) {
    return TextWidthCalculator.truncate(Printable.of(error), ERROR_WIDTH_MAX);
  }

  private static boolean hasRunningTask(SlotHistory slotHistory) {
    return isRunning(slotHistory.current());
  }

  public static boolean isFailed(JsonNode task) {
    return state(task) >= FAILED;
  }

  /**
   * Picks which of a replica's two tasks to display: the one earlier in its lifecycle, by desired
   * and then actual state.
   */
  private static JsonNode current(JsonNode a, JsonNode b) {
    int order = Integer.compare(desired(a), desired(b));
    return order < 0 || (order == 0 && state(a) <= state(b)) ? a : b;
  }

  private static boolean known(JsonNode task) {
    return state(task) >= 0 && desired(task) >= 0;
  }

  private static boolean isRunning(JsonNode task) {
    return state(task) == RUNNING && desired(task) <= RUNNING;
  }

  private static int state(JsonNode task) {
    return STATES.indexOf(task.path("Status").path("State").asText());
  }

  private static int desired(JsonNode task) {
    return STATES.indexOf(task.path("DesiredState").asText());
  }
}
