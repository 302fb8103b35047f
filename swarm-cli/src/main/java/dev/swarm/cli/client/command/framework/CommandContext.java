package dev.swarm.cli.client.command.framework;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies;
import dev.swarm.cli.terminal.Sleeper;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.base.text.TextSplitter;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/** Gives a running command access to the daemon's API and to the terminal. Not thread-safe. */
public final class CommandContext {
  /**
   * The client's standard streams, environment variables and clocks.
   *
   * @param terminal whether {@code out} is a terminal, so that lines can be redrawn
   */
  public record ClientEnvironment(
      PrintStream out,
      PrintStream err,
      InputStream in,
      Map<String, String> environment,
      InstantSource clock,
      Sleeper sleeper,
      boolean terminal) {}

  private final ApiClient api;
  private final ClientEnvironment clientEnvironment;
  private int knownFeatureLevel;

  public CommandContext(ApiClient api, ClientEnvironment clientEnvironment) {
    this.api = api;
    this.clientEnvironment = clientEnvironment;
  }

  public ApiClient api() {
    return api;
  }

  public ClientEnvironment clientEnvironment() {
    return clientEnvironment;
  }

  public PrintStream out() {
    return clientEnvironment.out();
  }

  public PrintStream err() {
    return clientEnvironment.err();
  }

  public void print(String text) {
    out().print(text);
    out().flush();
  }

  /** Prints a line that ends in {@code \n} on every platform. */
  public void line(String text) {
    print(text + "\n");
  }

  /** Prints the warnings in a daemon's response to standard error. */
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
    return api.get(RequestTarget.of("info"));
  }

  /** Gets a response as a record; see {@link RecordJson}. */
  public <R extends Record> R get(Class<R> type, RequestTarget target) throws IOException {
    return RecordJson.readResponse(type, api.get(target));
  }

  public JsonNode post(RequestTarget target, Record body) throws IOException {
    return api.post(target, RecordJson.write(body));
  }

  public SwarmBodies.LocalNode localNode() throws IOException {
    return RecordJson.readResponse(ApiViews.Info.class, info()).swarm();
  }

  public ApiViews.SwarmView swarmView() throws IOException {
    return RecordJson.readResponse(ApiViews.SwarmView.class, swarm());
  }

  public JsonNode swarm() throws IOException {
    return api.get(RequestTarget.of("swarm"));
  }

  /**
   * Rejects a request that Docker's managers would accept without its extension.
   *
   * @param operation completes the word "cannot"
   */
  public void requireNativeManagers(String operation) throws IOException {
    if (!hasNativeManagers()) {
      throw new IOException(
          "cannot %s: that requires managers that run Swarm 0.4.0 or later; adopt or upgrade the swarm"
              .formatted(operation));
    }
  }

  /** False for Docker's managers, and for a swarm below the minimum feature level. */
  public boolean hasNativeManagers() throws IOException {
    return hasLevel(FeatureLevel.MINIMUM);
  }

  /** Rejects a request that a leader of an older version would accept without its new part. */
  public void require(ClusterFeature feature) throws IOException {
    if (!has(feature)) {
      throw new IOException(feature.refusal());
    }
  }

  /** Like {@link #require(ClusterFeature)}, with an operation that completes the word "cannot". */
  public void require(ClusterFeature feature, String operation) throws IOException {
    if (!has(feature)) {
      throw new IOException(feature.refusal(operation));
    }
  }

  public boolean has(ClusterFeature feature) throws IOException {
    return hasLevel(feature.level());
  }

  /** Asks the daemon only if no earlier response has shown the level, which never decreases. */
  private boolean hasLevel(int level) throws IOException {
    return knownFeatureLevel >= level || featureLevel() >= level;
  }

  /** Returns the swarm's feature level, which is 0 for Docker's managers. */
  public int featureLevel() throws IOException {
    knownFeatureLevel = swarmView().featureLevel();
    return knownFeatureLevel;
  }

  public JsonNode service(String reference) throws IOException {
    return api.get(RequestTarget.of("services", reference));
  }

  public JsonNode node(String reference) throws IOException {
    return api.get(RequestTarget.of("nodes", reference));
  }

  /** Converts {@code --filter name=web} flags to the Engine API's {@code {"name":{"web":true}}}. */
  public static ObjectNode filters(ParsedFlags parsedFlags) {
    ObjectNode filters = Json.object();
    for (TextSplitter.Pair pair : parsedFlags.values("filter", CommandContext::filterPair)) {
      filter(filters, pair.key().strip().toLowerCase(java.util.Locale.ROOT), pair.value().strip());
    }
    return filters;
  }

  private static TextSplitter.Pair filterPair(String text) {
    TextSplitter.Pair pair = TextSplitter.pair(text);
    if (!pair.hasValue() || pair.key().isBlank()) {
      throw new InvalidValueException("KEY=VALUE, as in name=web", text);
    }
    return pair;
  }

  public static void filter(ObjectNode filters, String key, String value) {
    ObjectNode values =
        filters.path(key) instanceof ObjectNode known ? known : filters.putObject(key);
    values.put(value, true);
  }

  public static RequestTarget filtered(RequestTarget requestTarget, ObjectNode filters) {
    return filters.isEmpty() ? requestTarget : requestTarget.with("filters", Json.text(filters));
  }

  /**
   * Returns this node's ID if the user typed {@code self}; returns any other node name or ID
   * unchanged.
   */
  public String nodeReference(String reference) throws IOException {
    if (!reference.equals("self")) {
      return reference;
    }
    if (api.endpoint().alternatives() > 0) {
      throw new IOException("cannot tell which of several managers is 'self': name the node");
    }
    String id = localNode().nodeId();
    if (id.isEmpty()) {
      // List the nodes so that the daemon returns the same error as for other node commands.
      api.get(RequestTarget.of("nodes"));
      throw new IOException("this node is not part of a swarm");
    }
    return id;
  }

  /**
   * Runs {@code each} for every positional argument, such as a service name. If the daemon rejects
   * one, prints the error and continues.
   *
   * @return the exit code: 1 if any was rejected, otherwise 0
   */
  public int forEach(List<String> operands, OperandAction each) throws IOException {
    int failed = 0;
    for (String operand : operands) {
      try {
        each.run(operand);
      } catch (DaemonErrorException e) {
        failed = 1;
        report(err(), e);
      }
    }
    return failed;
  }

  public interface OperandAction {
    void run(String operand) throws IOException;
  }

  /** Prints an error, prefixed with "Error response from daemon" if the daemon sent it. */
  public static void report(PrintStream err, IOException e) {
    // The message may contain untrusted text from a node or a task.
    String message = Printable.lines(Reason.of(e));
    err.print(
        e instanceof DaemonErrorException
            ? "Error response from daemon: " + message + "\n"
            : message + "\n");
  }
}
