package dev.swarm.cli.client.command.framework;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.spec.JsonFieldEditor;
import dev.swarm.cli.http.DaemonErrorException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Updates the spec of a service, a node or the swarm. If another client updated it first, fetches
 * it again and reapplies the edit.
 *
 * @param what the object's name in messages, such as {@code service web}
 * @param edit changes the spec in place; called again for each attempt
 * @param sender sends the spec with the version that was read
 */
public record OptimisticSpecUpdater(String what, Reader reader, Edit edit, Sender sender) {
  /** Fetches the service, node or swarm again after a version conflict. */
  public interface Reader {
    JsonNode read() throws IOException;
  }

  /** Applies the user's changes to a JSON spec in place. */
  public interface Edit {
    void apply(ObjectNode spec) throws IOException;
  }

  /** Sends the edited spec of a service, node or swarm to the daemon and returns the response. */
  public interface Sender {
    JsonNode send(JsonNode object) throws IOException;
  }

  /** Whether an update may overwrite a spec field that another client changed at the same time. */
  public enum ConflictPolicy {
    /** The last write wins. Used for scaling. */
    OVERRIDE,
    /** The update fails if both clients changed the same field to different values. */
    MERGE
  }

  /**
   * The result of a successful update.
   *
   * @param object the object as it was sent
   * @param answer the daemon's response
   */
  public record UpdateResult(JsonNode object, JsonNode answer) {}

  /**
   * The maximum number of attempts. At least one of the competing clients succeeds in each round.
   */
  private static final int TRIES_MAX = 20;

  private static final Duration RETRY_DELAY = Duration.ofMillis(20);

  /**
   * Edits the object's spec and sends it to the daemon, retrying after version conflicts.
   *
   * @param first the object as already fetched
   * @throws IOException also if a concurrent change conflicts with the edit
   */
  public UpdateResult run(
      CommandContext commandContext, JsonNode first, ConflictPolicy conflictPolicy)
      throws IOException {
    JsonNode object = first;
    for (int tries = 1; ; tries++) {
      ObjectNode spec = JsonFieldEditor.child((ObjectNode) object, "Spec");
      JsonNode before = spec.deepCopy();
      edit.apply(spec);
      try {
        return new UpdateResult(object, sender.send(object));
      } catch (DaemonErrorException e) {
        if (!e.isVersionConflict()) {
          throw e;
        }
        if (tries == TRIES_MAX) {
          throw new IOException(what + " keeps being changed by other clients: try again later", e);
        }
        backOff(commandContext, tries);
        JsonNode fresh = reader.read();
        if (!fresh.path("ID").equals(object.path("ID"))) {
          throw new IOException(
              what + " was removed and recreated during the update: the update was not applied", e);
        }
        if (conflictPolicy == ConflictPolicy.MERGE) {
          rejectConflict(before, spec, fresh.path("Spec"));
        }
        object = fresh;
      }
    }
  }

  /**
   * Turns the daemon's version conflict error into "changed by another client: the update was not
   * applied". Returns other errors unchanged.
   */
  public static IOException explainConflict(String what, DaemonErrorException e) {
    return e.isVersionConflict()
        ? new IOException(
            what
                + " was changed by another client at the same time: the update was not applied;"
                + " inspect it and try again",
            e)
        : e;
  }

  private void rejectConflict(JsonNode before, JsonNode ours, JsonNode theirs) throws IOException {
    Optional<String> clash = EditConflictDetector.first(before, ours, theirs);
    if (clash.isPresent()) {
      throw new IOException(
          what
              + " was changed by another client at the same time ("
              + clash.get()
              + "): the update was not applied; inspect it and try again");
    }
  }

  private static void backOff(CommandContext commandContext, int tries) throws IOException {
    try {
      commandContext.clientEnvironment().sleeper().sleep(RETRY_DELAY.multipliedBy(tries));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
