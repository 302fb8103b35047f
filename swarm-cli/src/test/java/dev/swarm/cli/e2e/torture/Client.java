package dev.swarm.cli.e2e.torture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.history.History;
import dev.swarm.cli.history.Seen;
import dev.swarm.cli.http.ApiClient;
import dev.swarm.cli.http.DaemonRejection;
import dev.swarm.cli.http.DaemonUnreachable;
import dev.swarm.cli.http.Endpoint;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.Target;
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
final class Client implements Runnable {
  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final Duration PAUSE_OF_REFUSED = Duration.ofMillis(100);

  /** The number of iterations, across all clients, before they move on to the next config name. */
  private static final int TURNS_A_NAME = 60;

  private static final int OLD_NAME_ONE_IN = 6;
  private static final int LIST_ONE_IN = 40;

  private final Endpoint manager;
  private final AtomicInteger turns;
  private final Random random;
  private final String id;
  private final History history;
  private final Writes writes;
  private int written;
  private volatile boolean over;

  /** A write request. */
  @FunctionalInterface
  private interface Change {
    void ask() throws IOException;
  }

  /** Records a write's outcome: accepted, rejected, or empty if unknown. */
  @FunctionalInterface
  private interface Note {
    void write(long called, long returned, Optional<Boolean> answer);
  }

  /**
   * @param id distinguishes this client's values from those of other clients
   * @param turns the iteration counter that all clients share
   */
  Client(
      String id, String manager, AtomicInteger turns, long seed, History history, Writes writes) {
    this.id = id;
    this.manager = Endpoint.parse(manager);
    this.turns = turns;
    this.random = new Random(seed);
    this.history = history;
    this.writes = writes;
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
      if (random.nextInt(LIST_ONE_IN) == 0) {
        list(api);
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
    Map<String, Seen> seen = new TreeMap<>();
    for (JsonNode config : api.get(Target.of("configs"))) {
      seen.put(config.path("Spec").path("Name").asText(), seen(config));
    }
    history.listed(called, System.nanoTime(), seen);
  }

  private void readAndWrite(ApiClient api, String name) throws IOException {
    Optional<JsonNode> found = read(api, name);
    String value = id + "-" + written++;
    if (found.isEmpty()) {
      ask(
          () -> api.post(Target.of("configs", "create"), spec(name, value)),
          (called, returned, answer) -> history.created(name, value, called, returned, answer));
      return;
    }
    String config = found.get().path("ID").asText();
    long version = seen(found.get()).version();
    Target update = Target.of("configs", config, "update").with("version", Long.toString(version));
    ask(
        () -> api.post(update, spec(name, value)),
        (called, returned, answer) ->
            history.updated(name, version, value, called, returned, answer));
  }

  private Optional<JsonNode> read(ApiClient api, String name) throws IOException {
    long called = System.nanoTime();
    Optional<JsonNode> found;
    try {
      found = Optional.of(api.get(Target.of("configs", name)));
    } catch (DaemonRejection refused) {
      if (!refused.notFound()) {
        throw refused;
      }
      found = Optional.empty();
    }
    history.read(name, called, System.nanoTime(), found.map(Client::seen));
    return found;
  }

  private void ask(Change change, Note note) throws IOException {
    long called = System.nanoTime();
    try {
      change.ask();
      writes.acknowledged();
      note.write(called, System.nanoTime(), Optional.of(true));
    } catch (DaemonUnreachable neverSent) {
      throw neverSent;
    } catch (DaemonRejection refused) {
      boolean decided = refused.status() == 409 || refused.outOfSequence();
      note.write(called, System.nanoTime(), decided ? Optional.of(false) : Optional.empty());
      if (!decided) {
        throw refused;
      }
    } catch (IOException broken) {
      note.write(called, System.nanoTime(), Optional.empty());
      throw broken;
    }
  }

  private static ObjectNode spec(String name, String value) {
    ObjectNode spec = Json.object().put("Name", name).put("Data", "eA==");
    spec.putObject("Labels").put("value", value);
    return spec;
  }

  private static Seen seen(JsonNode config) {
    return new Seen(
        config.path("Version").path("Index").asLong(),
        config.path("Spec").path("Labels").path("value").asText());
  }
}
