package dev.swarm.cli.client.command.secret;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.service.RevisionReplies;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.RequestTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes a stored secret or config match its definition in a Compose file. If the daemon has no
 * versions, it behaves like Docker: only labels can change.
 */
public final class SecretOrConfigApplier {
  public enum Action {
    CREATED,
    NEW_VERSION,
    LABELS_UPDATED,
    UNCHANGED
  }

  /**
   * What was done, or would be done.
   *
   * @param id the current version's ID; empty text if a preview would create that version
   */
  public record Result(String id, String name, Action action, List<String> warnings) {}

  private final CommandContext commandContext;
  private boolean supported = true;

  public SecretOrConfigApplier(CommandContext commandContext) {
    this.commandContext = commandContext;
  }

  /** Returns what {@link #apply} would do. Prints nothing and changes nothing. */
  public Result preview(SecretOrConfigKind kind, ObjectNode spec) throws IOException {
    return run(kind, spec, true);
  }

  /** Creates the object or a new version of it, or updates its labels. */
  public Result apply(SecretOrConfigKind kind, ObjectNode spec) throws IOException {
    return run(kind, spec, false);
  }

  private Result run(SecretOrConfigKind kind, ObjectNode spec, boolean dryRun) throws IOException {
    if (supported) {
      try {
        return withVersions(kind, spec, dryRun);
      } catch (DaemonErrorException e) {
        if (!RevisionReplies.isUnsupported(e)) {
          throw failure("store", kind, spec, e);
        }
        supported = false;
      }
    }
    return withoutVersions(kind, spec, dryRun);
  }

  private Result withVersions(SecretOrConfigKind kind, ObjectNode spec, boolean dryRun)
      throws IOException {
    RequestTarget target = RequestTarget.of(kind.noun() + "s", "apply");
    JsonNode reply = commandContext.api().post(dryRun ? target.with("dryRun", "1") : target, spec);
    Action action =
        switch (reply.path("Action").asText()) {
          case "created" -> Action.CREATED;
          case "new-version" -> Action.NEW_VERSION;
          case "labels-updated" -> Action.LABELS_UPDATED;
          default -> Action.UNCHANGED;
        };
    if (!dryRun) {
      if (action == Action.CREATED) {
        commandContext.line("Creating " + describe(kind, spec));
      } else if (action == Action.NEW_VERSION) {
        commandContext.line(
            "Creating version "
                + reply.path("DataVersion").asText()
                + " of "
                + describe(kind, spec));
      }
      RevisionReplies.print(commandContext, reply);
    }
    List<String> warnings = new ArrayList<>();
    reply.path("Warnings").forEach(warning -> warnings.add(warning.asText()));
    return new Result(reply.path("ID").asText(), name(spec), action, List.copyOf(warnings));
  }

  private Result withoutVersions(SecretOrConfigKind kind, ObjectNode spec, boolean dryRun)
      throws IOException {
    JsonNode old;
    try {
      old = commandContext.api().get(kind.one(name(spec)));
    } catch (DaemonErrorException e) {
      if (!e.notFound()) {
        throw e;
      }
      String id = "";
      if (!dryRun) {
        commandContext.line("Creating " + describe(kind, spec));
        id = post("create", kind, kind.creation(), spec).path("ID").asText();
      }
      return new Result(id, name(spec), Action.CREATED, List.of());
    }
    String id = old.path("ID").asText();
    List<String> warnings = List.of();
    if (!dryRun) {
      RequestTarget target =
          RequestTarget.of(kind.noun() + "s", id, "update")
              .with("version", old.path("Version").path("Index").asText());
      post("update", kind, target, spec);
    } else if (kind == SecretOrConfigKind.SECRET) {
      warnings = List.of("this swarm cannot compare " + describe(kind, spec) + " with its source");
    } else if (!old.at("/Spec/Data").equals(spec.path("Data"))) {
      throw new IOException(
          "this swarm cannot change the content of " + describe(kind, spec) + ": use a new name");
    }
    boolean sameLabels = old.at("/Spec/Labels").equals(spec.path("Labels"));
    return new Result(
        id, name(spec), sameLabels ? Action.UNCHANGED : Action.LABELS_UPDATED, warnings);
  }

  private JsonNode post(String verb, SecretOrConfigKind kind, RequestTarget target, ObjectNode spec)
      throws IOException {
    try {
      return commandContext.api().post(target, spec);
    } catch (DaemonErrorException e) {
      throw failure(verb, kind, spec, e);
    }
  }

  private static IOException failure(
      String verb, SecretOrConfigKind kind, ObjectNode spec, DaemonErrorException e) {
    String reason =
        e.isVersionConflict()
            ? "another client changed the same object at the same time; deploy again"
            : "Error response from daemon: " + e.getMessage();
    return new IOException("failed to " + verb + " " + describe(kind, spec) + ": " + reason, e);
  }

  private static String describe(SecretOrConfigKind kind, ObjectNode spec) {
    return kind.noun() + " " + name(spec);
  }

  private static String name(ObjectNode spec) {
    return spec.path("Name").asText();
  }
}
