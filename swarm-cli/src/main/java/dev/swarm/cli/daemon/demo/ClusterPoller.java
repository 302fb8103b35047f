package dev.swarm.cli.daemon.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Deadline;
import dev.swarm.cli.terminal.Sleeper;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Polls the cluster state through a daemon's API, so that the demo can wait for each step to
 * finish.
 */
final class ClusterPoller implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

  private final DemoNode node;
  private final Sleeper sleeper;
  private final ApiClient api;

  ClusterPoller(DemoNode node, Sleeper sleeper) {
    this.node = node;
    this.sleeper = sleeper;
    api = new ApiClient(node.endpoint());
  }

  /** A task whose actual and desired states are both running. */
  record RunningTask(String id, String node) {}

  /**
   * Polls until {@code condition} holds, and retries after I/O errors.
   *
   * @param what the start of the error message for a timeout
   */
  void await(String what, Duration within, Deadline.Attempt<Boolean, DemoFailedException> condition)
      throws DemoFailedException {
    var _ = poll(what, within, condition, held -> held);
  }

  /** Like {@link #await}, and returns the first result that is done. */
  <T> T poll(
      String what,
      Duration within,
      Deadline.Attempt<T, DemoFailedException> read,
      Predicate<T> isDone)
      throws DemoFailedException {
    String late = what + " within " + within.toSeconds() + " s";
    try {
      T result =
          Deadline.after(within, POLL_INTERVAL, sleeper, "the demo")
              .repeat(
                  () -> {
                    node.requireAlive();
                    return read.run();
                  },
                  isDone,
                  IOException.class::isInstance);
      if (!isDone.test(result)) {
        throw new DemoFailedException(late);
      }
      return result;
    } catch (IOException e) {
      throw new DemoFailedException(late + ": " + e.getMessage(), e);
    }
  }

  boolean answers() throws IOException {
    return api.get(RequestTarget.of("info")).isObject();
  }

  boolean isInSwarm() throws IOException {
    String state = api.get(RequestTarget.of("info")).path("Swarm").path("LocalNodeState").asText();
    return !state.isEmpty() && !state.equals("inactive");
  }

  String workerToken() throws IOException {
    return api.get(RequestTarget.of("swarm")).path("JoinTokens").path("Worker").asText();
  }

  /** Returns each node's state, such as {@code ready} or {@code down}, by host name. */
  Map<String, String> nodeStates() throws IOException {
    Map<String, String> states = new TreeMap<>();
    for (JsonNode each : api.get(RequestTarget.of("nodes"))) {
      states.put(hostname(each), each.path("Status").path("State").asText());
    }
    return states;
  }

  /** Returns the service's running tasks by replica number. */
  Map<Integer, RunningTask> running(String service) throws IOException {
    Map<String, String> names = new TreeMap<>();
    for (JsonNode each : api.get(RequestTarget.of("nodes"))) {
      names.put(each.path("ID").asText(), hostname(each));
    }
    Map<Integer, RunningTask> running = new TreeMap<>();
    for (JsonNode task : tasks(service)) {
      if (task.path("DesiredState").asText().equals("running")
          && task.path("Status").path("State").asText().equals("running")) {
        String on = task.path("NodeID").asText();
        running.put(
            task.path("Slot").asInt(),
            new RunningTask(
                task.path("ID").asText(), Optional.ofNullable(names.get(on)).orElse(on)));
      }
    }
    return running;
  }

  private JsonNode tasks(String service) throws IOException {
    ObjectNode filters = Json.object();
    filters.putObject("service").put(service, true);
    return api.get(RequestTarget.of("tasks").with("filters", Json.text(filters)));
  }

  private static String hostname(JsonNode node) {
    return node.path("Description").path("Hostname").asText();
  }

  @Override
  public void close() throws IOException {
    api.close();
  }
}
