package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.command.framework.Names;
import dev.swarm.cli.http.DaemonRejection;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.Target;
import dev.swarm.core.text.Printable;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Explains why a service update stopped, by looking up the failed task that the daemon's message
 * names only by ID.
 */
final class UpdateFailure {
  private static final Pattern TASK = Pattern.compile("\\btask ([a-z0-9]+)$");
  private static final Set<String> ENDED = Set.of("failed", "rejected", "complete");

  private UpdateFailure() {}

  /** Returns whether the daemon's message reports a task failure rather than a user's request. */
  static boolean isCause(String message) {
    return message.contains("due to failure");
  }

  /**
   * Returns a cause such as {@code task web.2 on node host1: task: non-zero exit (1)}, or {@code
   * message} if it names no existing task.
   *
   * @param message the message of the service's update status
   */
  static String why(Context context, String service, String message) throws IOException {
    Matcher named = TASK.matcher(message);
    if (!named.find()) {
      return message;
    }
    JsonNode task;
    try {
      task = context.api().get(Target.of("tasks", named.group(1)));
    } catch (DaemonRejection e) {
      return message;
    }
    return describe(context, service, task);
  }

  /**
   * Returns the cause of a completed rollback, whose status no longer names a task. The cause is
   * the newest task of the abandoned spec that has exited or failed since the update.
   *
   * @param before the service before the update
   * @param now the service after the rollback
   */
  static String afterRollback(Context context, String service, JsonNode before, JsonNode now)
      throws IOException {
    ObjectNode filters = Json.object();
    Context.filter(filters, "service", now.path("ID").asText());
    Optional<JsonNode> failed =
        context
            .api()
            .get(Context.filtered(Target.of("tasks"), filters))
            .valueStream()
            .filter(task -> ENDED.contains(task.path("Status").path("State").asText()))
            .filter(task -> version(task) > version(before))
            .filter(task -> !task.path("Spec").equals(now.path("Spec").path("TaskTemplate")))
            .max(Comparator.comparing(task -> task.path("CreatedAt").asText()));
    return failed.isPresent()
        ? describe(context, service, failed.get())
        : "the task history has no failed task; either the task was removed because of"
            + " --task-history-limit or another client requested the rollback";
  }

  private static long version(JsonNode object) {
    return object.path("Version").path("Index").asLong();
  }

  private static String describe(Context context, String service, JsonNode task)
      throws IOException {
    JsonNode slot = task.path("Slot");
    String node = new Names(context, true).node(task.path("NodeID").asText());
    StringBuilder why = new StringBuilder("task ").append(service);
    if (slot.asLong() > 0) {
      why.append('.').append(slot.asLong());
    }
    if (!node.isEmpty()) {
      why.append(" on node ").append(node);
    }
    return Printable.of(why.append(": ").append(end(task.path("Status"))).toString());
  }

  private static String end(JsonNode status) {
    String error = status.path("Err").asText();
    if (!error.isEmpty()) {
      return error;
    }
    JsonNode code = status.path("ContainerStatus").path("ExitCode");
    return code.isNumber()
        ? status.path("State").asText() + ", exit code " + code.asText()
        : status.path("State").asText();
  }

  /** Returns the advice to print for a paused update. */
  static String advice(String service) {
    return ("Run 'swarm service ps --no-trunc %s' to list all tasks. Fix the service with 'swarm"
            + " service update', or roll it back with 'swarm service rollback %s'.")
        .formatted(service, service);
  }

  /** Returns the advice to print for a paused rollback. */
  static String adviceOnRollback(String service) {
    return ("Run 'swarm service ps --no-trunc %s' to list all tasks. Fix the service with 'swarm"
            + " service update'.")
        .formatted(service);
  }
}
