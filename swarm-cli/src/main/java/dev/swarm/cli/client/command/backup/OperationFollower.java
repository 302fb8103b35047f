package dev.swarm.cli.client.command.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.client.command.framework.ProgressDisplay.Line;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.BackupJsonMappings;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.progress.BackupProgress;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.Progress;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/** Prints a backup operation's notes and progress until it ends. */
final class OperationFollower {
  private final CommandContext context;
  private final Set<String> printed = new HashSet<>();
  private ProgressDisplay display;

  OperationFollower(CommandContext context) {
    this.context = context;
    display = ProgressDisplay.of(context, false);
  }

  static BackupOperation parse(JsonNode json) {
    return BackupJsonMappings.OPERATION.readResponse(BackupOperation.class, json);
  }

  /** Waits until the operation has succeeded, and returns its outcome. */
  String await(BackupOperation first) throws IOException {
    BackupOperation last = follow(first);
    DaemonPoller.requireSuccess(BackupProgress.of(last));
    return Printable.of(last.getMessage());
  }

  /** Waits until the operation has ended. */
  BackupOperation follow(BackupOperation first) throws IOException {
    RequestTarget target = RequestTarget.of("swarm", "backups", "operations", first.getId());
    return new DaemonPoller(context, "the operation")
        .await(first, () -> parse(context.api().get(target)), this::show);
  }

  private Progress show(BackupOperation operation) {
    for (String note : operation.getNotesList()) {
      if (printed.add(note)) {
        context.line(Printable.of(note));
        // Starts a new display, because the old one would draw over the note.
        display = ProgressDisplay.of(context, false);
      }
    }
    Progress progress = BackupProgress.of(operation);
    if (progress.getState() == Progress.State.WAITING && !operation.getMessage().isEmpty()) {
      display.show(Line.plain("status", Printable.of(operation.getMessage())));
    }
    return progress;
  }
}
