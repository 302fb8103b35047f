package dev.swarm.cli.client.command.framework;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Message;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.json.JsonSpecEditor;
import dev.swarm.cli.json.ProtobufJsonMapping;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Updates the spec of a service, a node or the swarm. If another client updated it first, fetches
 * it again and reapplies the edit.
 *
 * @param what the object's name in messages, such as {@code service web}
 * @param builder creates an empty spec
 * @param edit changes the spec in place; called again for each attempt
 * @param sender sends the spec with the version that was read
 */
public record OptimisticSpecUpdater<B extends Message.Builder>(
    String what,
    ProtobufJsonMapping mapping,
    Supplier<B> builder,
    Reader reader,
    JsonSpecEditor.Edit<B> edit,
    Sender sender) {
  /** Fetches the service, node or swarm again after a version conflict. */
  public interface Reader {
    JsonNode read() throws IOException;
  }

  /** Sends the edited spec of a service, node or swarm to the daemon and returns the response. */
  public interface Sender {
    JsonNode send(VersionedSpec edited) throws IOException;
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
  public record UpdateResult(VersionedSpec object, JsonNode answer) {}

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
    VersionedSpec object = VersionedSpec.of(first);
    for (int tries = 1; ; tries++) {
      JsonNode spec = JsonSpecEditor.edit(mapping, object.spec(), builder.get(), edit);
      VersionedSpec edited = new VersionedSpec(object.id(), object.version(), spec);
      try {
        return new UpdateResult(edited, sender.send(edited));
      } catch (DaemonErrorException e) {
        if (!e.isVersionConflict()) {
          throw e;
        }
        if (tries == TRIES_MAX) {
          throw new IOException(what + " keeps being changed by other clients: try again later", e);
        }
        commandContext.clientEnvironment().sleeper().pause(RETRY_DELAY.multipliedBy(tries), what);
        VersionedSpec fresh = VersionedSpec.of(reader.read());
        if (!fresh.id().equals(object.id())) {
          throw new IOException(
              what + " was removed and recreated during the update: the update was not applied", e);
        }
        if (conflictPolicy == ConflictPolicy.MERGE) {
          rejectConflict(object.spec(), spec, fresh.spec());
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

  private void rejectConflict(JsonNode before, JsonNode edited, JsonNode concurrent)
      throws IOException {
    Optional<String> clash = EditConflictDetector.first(before, edited, concurrent);
    if (clash.isPresent()) {
      throw new IOException(
          what
              + " was changed by another client at the same time ("
              + clash.get()
              + "): the update was not applied; inspect it and try again");
    }
  }
}
