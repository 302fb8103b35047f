package dev.swarm.cli.e2e.torture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.DaemonUnreachableException;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.history.OperationHistory;
import dev.swarm.cli.history.VersionedValue;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reads and writes configs through one manager until stopped, and records each call in a history.
 * Several clients contend for the same names and sometimes revisit old ones.
 */
final class WorkloadClient implements Runnable {
  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final Duration PAUSE_OF_REFUSED = Duration.ofMillis(100);

  /** The number of iterations, across all clients, before they move on to the next config name. */
  private static final int TURNS_A_NAME = 60;

  private static final int OLD_NAME_ONE_IN = 6;
  private static final int LIST_ONE_IN = 40;
  private static final int NAMES_PER_LIST_TURN = 4;

  private final Endpoint manager;
  private final AtomicInteger turns;
  private final Random random;
  private final String id;
  private final OperationHistory operationHistory;
  private final AcknowledgedWrites acknowledgedWrites;
  private final boolean onlyReads;
  private int written;
  private volatile boolean over;

  @FunctionalInterface
  private interface WriteRequest {
    void ask() throws IOException;
  }

  /** Records a write's outcome: accepted, rejected, or empty if unknown. */
  @FunctionalInterface
  private interface OutcomeRecorder {
    void write(long called, long returned, Optional<Boolean> answer);
  }

  /**
   * @param id distinguishes this client's values from those of other clients
   * @param turns the iteration counter that all clients share
   * @param onlyReads keeps the client reading while a partitioned leader blocks the writers
   */
  WorkloadClient(
      String id,
      String manager,
      AtomicInteger turns,
      long seed,
      boolean onlyReads,
      OperationHistory operationHistory,
      AcknowledgedWrites acknowledgedWrites) {
    this.id = id;
    this.onlyReads = onlyReads;
    this.manager = Endpoint.parse(manager);
    this.turns = turns;
    this.random = new Random(seed);
    this.operationHistory = operationHistory;
    this.acknowledgedWrites = acknowledgedWrites;
  }

  void end() {
    over = true;
  }

  @Override
  public void run() {
    try (ApiClient api = new ApiClient(manager)) {
      while (!over) {
        Thread.sleep(turn(api) ? PAUSE : PAUSE_OF_REFUSED);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      over = true; // only close() throws here
    }
  }

  /** Runs one iteration and returns whether the manager responded. */
  private boolean turn(ApiClient api) {
    int newest = turns.getAndIncrement() / TURNS_A_NAME;
    boolean old = newest > 0 && random.nextInt(OLD_NAME_ONE_IN) == 0;
    try {
      // Lists become rarer as they grow, so that a long run's history fits into memory.
      if (random.nextInt(LIST_ONE_IN + newest / NAMES_PER_LIST_TURN) == 0) {
        list(api);
      } else if (onlyReads) {
        var _ = read(api, "config-" + newest);
      } else {
        readAndWrite(api, "config-" + (old ? random.nextInt(newest) : newest));
      }
      return true;
    } catch (IOException noAnswer) {
      return false; // a failed read proves nothing; a write's possible effect is recorded
    }
  }

  private void list(ApiClient api) throws IOException {
    long called = System.nanoTime();
    Map<String, VersionedValue> seen = new TreeMap<>();
    for (JsonNode config : api.get(RequestTarget.of("configs"))) {
      seen.put(config.path("Spec").path("Name").asText(), seen(config));
    }
    operationHistory.listed(called, System.nanoTime(), seen);
  }

  private void readAndWrite(ApiClient api, String name) throws IOException {
    Optional<JsonNode> found = read(api, name);
    String value = id + "-" + written++;
    if (found.isEmpty()) {
      ask(
          () -> api.post(RequestTarget.of("configs", "create"), spec(name, value)),
          (called, returned, answer) ->
              operationHistory.created(name, value, called, returned, answer));
      return;
    }
    String config = found.get().path("ID").asText();
    long version = seen(found.get()).version();
    RequestTarget update =
        RequestTarget.of("configs", config, "update").with("version", Long.toString(version));
    ask(
        () -> api.post(update, spec(name, value)),
        (called, returned, answer) ->
            operationHistory.updated(name, version, value, called, returned, answer));
  }

  private Optional<JsonNode> read(ApiClient api, String name) throws IOException {
    long called = System.nanoTime();
    Optional<JsonNode> found;
    try {
      found = Optional.of(api.get(RequestTarget.of("configs", name)));
    } catch (DaemonErrorException refused) {
      if (!refused.notFound()) {
        throw refused;
      }
      found = Optional.empty();
    }
    operationHistory.read(name, called, System.nanoTime(), found.map(WorkloadClient::seen));
    return found;
  }

  private void ask(WriteRequest writeRequest, OutcomeRecorder outcomeRecorder) throws IOException {
    long called = System.nanoTime();
    try {
      writeRequest.ask();
      acknowledgedWrites.acknowledged();
      outcomeRecorder.write(called, System.nanoTime(), Optional.of(true));
    } catch (DaemonUnreachableException neverSent) {
      throw neverSent;
    } catch (DaemonErrorException refused) {
      boolean decided = refused.status() == 409 || refused.isVersionConflict();
      outcomeRecorder.write(
          called, System.nanoTime(), decided ? Optional.of(false) : Optional.empty());
      if (!decided) {
        throw refused;
      }
    } catch (IOException broken) {
      outcomeRecorder.write(called, System.nanoTime(), Optional.empty());
      throw broken;
    }
  }

  private static ObjectNode spec(String name, String value) {
    ObjectNode spec = Json.object().put("Name", name).put("Data", "eA==");
    spec.putObject("Labels").put("value", value);
    return spec;
  }

  private static VersionedValue seen(JsonNode config) {
    return new VersionedValue(
        config.path("Version").path("Index").asLong(),
        config.path("Spec").path("Labels").path("value").asText());
  }
}
