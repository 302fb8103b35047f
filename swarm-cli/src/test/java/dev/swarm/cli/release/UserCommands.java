package dev.swarm.cli.release;

import static dev.swarm.cli.release.ReleasedDataIT.LIMIT;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Poller;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Runs commands with a user's credential. A manager opens the users' port just after it starts. */
final class UserCommands {
  private UserCommands() {}

  static CommandResult onceThePortIsOpen(Supplier<CommandResult> command) {
    List<CommandResult> attempts = new ArrayList<>();
    Poller.await(
        "the manager accepts users",
        LIMIT,
        () -> {
          attempts.add(command.get());
          return !attempts.getLast().err().contains("Connection refused");
        });
    return attempts.getLast();
  }
}
