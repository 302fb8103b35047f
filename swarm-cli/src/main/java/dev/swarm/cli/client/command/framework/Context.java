package dev.swarm.cli.client.command.framework;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.flag.Unexpected;
import dev.swarm.cli.client.command.flag.Words;
import dev.swarm.cli.http.ApiClient;
import dev.swarm.cli.http.DaemonRejection;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.Target;
import dev.swarm.cli.terminal.Sleeper;
import dev.swarm.core.port.Reason;
import dev.swarm.core.text.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/** Environment of a command: the daemon and the terminal. For one thread. */
public final class Context {
  /**
   * The world around the program.
   *
   * @param environment the program's environment variables
   * @param terminal whether {@code out} is one, so that lines may be redrawn
   */
  public record Surroundings(
      PrintStream out,
      PrintStream err,
      InputStream in,
      Map<String, String> environment,
      InstantSource clock,
      Sleeper sleeper,
      boolean terminal) {}

  private final ApiClient api;
  private final Surroundings surroundings;

  public Context(ApiClient api, Surroundings surroundings) {
    this.api = api;
    this.surroundings = surroundings;
  }

  public ApiClient api() {
    return api;
  }

  public Surroundings surroundings() {
    return surroundings;
  }

  public PrintStream out() {
    return surroundings.out();
  }

  public PrintStream err() {
    return surroundings.err();
  }

  public void print(String text) {
    out().print(text);
    out().flush();
  }

  /** Prints a line; always with a line feed, on every platform. */
  public void line(String text) {
    print(text + "\n");
  }

  /** Prints warnings that came with an answer. */
  public void warn(JsonNode answer) {
    for (JsonNode warning : answer.path("Warnings")) {
      warn(warning.asText());
    }
    if (!answer.path("Warning").asText().isEmpty()) {
      warn(answer.path("Warning").asText());
    }
  }

  public void warn(String warning) {
    err().print(warning + "\n");
  }

  public JsonNode info() throws IOException {
    return api.get(Target.of("info"));
  }

  public JsonNode swarm() throws IOException {
    return api.get(Target.of("swarm"));
  }

  public JsonNode service(String reference) throws IOException {
    return api.get(Target.of("services", reference));
  }

  public JsonNode node(String reference) throws IOException {
    return api.get(Target.of("nodes", reference));
  }

  /** The user's {@code --filter} flags as the API has them: values by key. */
  public static ObjectNode filters(Flags flags) {
    ObjectNode filters = Json.object();
    for (Words.Pair pair : flags.values("filter", Context::filterPair)) {
      filter(filters, pair.key().strip().toLowerCase(java.util.Locale.ROOT), pair.value().strip());
    }
    return filters;
  }

  private static Words.Pair filterPair(String text) {
    Words.Pair pair = Words.pair(text);
    if (!pair.hasValue() || pair.key().isBlank()) {
      throw new Unexpected("KEY=VALUE, as in name=web", text);
    }
    return pair;
  }

  public static void filter(ObjectNode filters, String key, String value) {
    ObjectNode values =
        filters.path(key) instanceof ObjectNode known ? known : filters.putObject(key);
    values.put(value, true);
  }

  public static Target filtered(Target target, ObjectNode filters) {
    return filters.isEmpty() ? target : target.with("filters", Json.text(filters));
  }

  /** {@code self} as this node's id, anything else as it is. */
  public String nodeReference(String reference) throws IOException {
    if (!reference.equals("self")) {
      return reference;
    }
    String id = info().path("Swarm").path("NodeID").asText();
    if (id.isEmpty()) {
      // Asks what every node command asks first: a manager says who it is, others say why not.
      api.get(Target.of("nodes"));
      throw new IOException("this node is not part of a swarm");
    }
    return id;
  }

  /**
   * Does {@code each} for every operand, going on after one that fails.
   *
   * @return the exit code
   */
  public int forEach(List<String> operands, Step each) throws IOException {
    int failed = 0;
    for (String operand : operands) {
      try {
        each.run(operand);
      } catch (DaemonRejection e) {
        failed = 1;
        report(err(), e);
      }
    }
    return failed;
  }

  /** One operand's work. */
  public interface Step {
    void run(String operand) throws IOException;
  }

  /** The daemon's refusals are marked as its own words. */
  public static void report(PrintStream err, IOException e) {
    // It may quote what a node or a task said.
    String message = Printable.lines(Reason.of(e));
    err.print(
        e instanceof DaemonRejection
            ? "Error response from daemon: " + message + "\n"
            : message + "\n");
  }
}
