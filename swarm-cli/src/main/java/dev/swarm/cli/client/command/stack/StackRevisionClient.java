package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.service.ConvergenceWaiter.WatchedService;
import dev.swarm.cli.client.command.service.RevisionReplies;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.core.deploy.StackNamespace;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/**
 * Records, lists and restores a stack's revisions through the daemon's API. A failure to record is
 * only a warning, because a deploy must also work on a swarm that keeps no revisions.
 */
final class StackRevisionClient {
  private final CommandContext commandContext;
  private final String stack;
  private boolean available = true;

  /**
   * The result of a rollback.
   *
   * @param recorded the revision to {@linkplain #finish finish} after waiting for the services
   */
  record Rollback(long restored, OptionalLong recorded, List<WatchedService> services) {}

  StackRevisionClient(CommandContext commandContext, StackNamespace stackNamespace) {
    this.commandContext = commandContext;
    this.stack = stackNamespace.name();
  }

  /**
   * Records the stack as it is before a deploy, and returns the revision that describes it; empty
   * if the stack has no services or the request failed.
   */
  OptionalLong recordBaseline() throws IOException {
    return record("baseline");
  }

  /** Records the stack after a deploy has submitted its services. */
  OptionalLong recordDeploy() throws IOException {
    return record("deploy");
  }

  /** Returns false if the last attempt to record a revision failed. */
  boolean available() {
    return available;
  }

  private OptionalLong record(String cause) throws IOException {
    try {
      JsonNode reply = commandContext.api().post(revisions(), Json.object().put("Cause", cause));
      available = true;
      RevisionReplies.print(commandContext, reply);
      return revision(reply);
    } catch (DaemonErrorException e) {
      if (available && !RevisionReplies.isUnsupported(e)) {
        commandContext.warn("no revision of stack " + stack + " was recorded: " + e.getMessage());
      }
      available = false;
      return OptionalLong.empty();
    }
  }

  /** Stores whether the revision's services converged, and prunes unused versions. */
  void finish(OptionalLong revision, boolean succeeded) throws IOException {
    if (revision.isEmpty()) {
      return;
    }
    ObjectNode request =
        Json.object().put("Revision", revision.getAsLong()).put("Succeeded", succeeded);
    RequestTarget target = RequestTarget.of("stacks", stack, "revisions", "finish");
    try {
      RevisionReplies.print(commandContext, commandContext.api().post(target, request));
    } catch (DaemonErrorException e) {
      commandContext.warn(
          "the outcome of revision %d was not recorded: %s"
              .formatted(revision.getAsLong(), e.getMessage()));
    }
  }

  /** Returns the revisions, oldest first. */
  JsonNode history() throws IOException {
    try {
      return commandContext.api().get(revisions());
    } catch (DaemonErrorException e) {
      throw RevisionReplies.isUnsupported(e)
          ? new IOException("this swarm keeps no stack revisions: " + e.getMessage(), e)
          : e;
    }
  }

  /**
   * Restores a revision without waiting for its services.
   *
   * @param revision empty for the newest revision that did not fail and differs from the stack
   */
  Rollback rollBack(OptionalLong revision, boolean rerunJobs) throws IOException {
    ObjectNode request = Json.object().put("RerunJobs", rerunJobs);
    revision.ifPresent(number -> request.put("Revision", number));
    JsonNode reply =
        commandContext.api().post(RequestTarget.of("stacks", stack, "rollback"), request);
    long restored = reply.path("RestoredRevision").asLong();
    commandContext.line("Rolling back stack " + stack + " to revision " + restored);
    RevisionReplies.print(commandContext, reply);
    return new Rollback(restored, revision(reply), RevisionReplies.watched(reply));
  }

  void removeHistory() throws IOException {
    try {
      commandContext.api().delete(revisions());
    } catch (DaemonErrorException e) {
      if (!RevisionReplies.isUnsupported(e)) {
        throw e;
      }
    }
  }

  private RequestTarget revisions() {
    return RequestTarget.of("stacks", stack, "revisions");
  }

  private static OptionalLong revision(JsonNode reply) {
    long number = reply.path("Revision").asLong();
    return number == 0 ? OptionalLong.empty() : OptionalLong.of(number);
  }
}
