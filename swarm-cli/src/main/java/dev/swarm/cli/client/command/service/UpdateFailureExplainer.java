package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ObjectNameCache;
import dev.swarm.cli.client.render.ServiceConvergenceProgress;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.core.text.Printable;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Explains why a service update stopped. The daemon reports only the failed task's ID, so this
 * class looks up the task's name, node and error.
 */
final class UpdateFailureExplainer {
  private static final Pattern TASK = Pattern.compile("\\btask ([a-z0-9]+)$");
  private static final Set<String> ENDED = Set.of("failed", "rejected", "complete");
  private static final Set<String> ON_TRACK = Set.of("running", "complete", "shutdown");

  private UpdateFailureExplainer() {}

  /** Returns whether a service's update status message reports a task failure. */
  static boolean isCause(String message) {
    return message.contains("due to failure");
  }

  /**
   * Returns a cause such as {@code task web.2 on node host1: task: non-zero exit (1)}, or {@code
   * message} if it names no existing task.
   *
   * @param message the message of the service's update status
   */
  static String cause(CommandContext commandContext, String service, String message)
      throws IOException {
    Matcher named = TASK.matcher(message);
    if (!named.find()) {
      return message;
    }
    JsonNode task;
    try {
      task = commandContext.api().get(RequestTarget.of("tasks", named.group(1)));
    } catch (DaemonErrorException e) {
      return message;
    }
    return describe(commandContext, service, task);
  }

  /**
   * Describes the task that caused a rollback. Picks the newest task of the failed update that has
   * ended.
   *
   * @param before the service before the update
   * @param now the service after the rollback
   */
  static String afterRollback(
      CommandContext commandContext, String service, JsonNode before, JsonNode now)
      throws IOException {
    ObjectNode filters = Json.object();
    CommandContext.filter(filters, "service", now.path("ID").asText());
    Optional<JsonNode> failed =
        commandContext
            .api()
            .get(CommandContext.filtered(RequestTarget.of("tasks"), filters))
            .valueStream()
            .filter(task -> ENDED.contains(task.path("Status").path("State").asText()))
            .filter(task -> version(task) > version(before))
            .filter(task -> !task.path("Spec").equals(now.path("Spec").path("TaskTemplate")))
            .max(Comparator.comparing(task -> task.path("CreatedAt").asText()));
    return failed.isPresent()
        ? describe(commandContext, service, failed.get())
        : "the cause is unknown because the task history has no failed task: either"
            + " --task-history-limit removed the failed task, or another client requested the"
            + " rollback";
  }

  /** Describes the task that best explains why a service has not converged. */
  static String obstacle(CommandContext commandContext, String service, List<JsonNode> tasks)
      throws IOException {
    Optional<JsonNode> task =
        tasks.stream()
            .filter(each -> !ON_TRACK.contains(each.at("/Status/State").asText()))
            .max(
                Comparator.comparing(ServiceConvergenceProgress::isFailed)
                    .thenComparing(each -> each.at("/Status/Err").isTextual())
                    .thenComparing(each -> each.path("CreatedAt").asText()));
    return task.isPresent()
        ? describe(commandContext, service, task.get())
        : "no task has failed, but the update or job is still in progress";
  }

  static long version(JsonNode object) {
    return object.path("Version").path("Index").asLong();
  }

  private static String describe(CommandContext commandContext, String service, JsonNode task)
      throws IOException {
    JsonNode slot = task.path("Slot");
    String node = new ObjectNameCache(commandContext, true).node(task.path("NodeID").asText());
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
    return code.isNumber() && ENDED.contains(status.path("State").asText())
        ? status.path("State").asText() + ", exit code " + code.asText()
        : status.path("State").asText();
  }

  static String advice(String service) {
    return ("Run 'swarm service ps --no-trunc %s' to list all tasks. Fix the service with 'swarm"
            + " service update', or roll it back with 'swarm service rollback %s'.")
        .formatted(service, service);
  }

  static String adviceOnRollback(String service) {
    return ("Run 'swarm service ps --no-trunc %s' to list all tasks. Fix the service with 'swarm"
            + " service update'.")
        .formatted(service);
  }
}
