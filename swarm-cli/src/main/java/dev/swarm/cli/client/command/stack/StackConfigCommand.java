package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.core.base.text.TextSplitter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm stack config}, which prints the merged Compose files. */
public final class StackConfigCommand {
  private StackConfigCommand() {}

  public static Command command() {
    return Command.of(
        "stack config",
        "",
        0,
        0,
        "Output the final config file, after doing merges and interpolations",
        List.of(
            filesFlag(),
            envFileFlag(),
            profileFlag(),
            Flag.toggle("skip-interpolation", "Skip interpolation and output only merged config")),
        StackConfigCommand::run);
  }

  static Flag filesFlag() {
    return Flag.list("compose-file", "file", "Path to a Compose file, or \"-\" to read from stdin")
        .withLetter('c');
  }

  static Flag envFileFlag() {
    return Flag.list("env-file", "file", "File of variables to substitute, such as .env");
  }

  public static Flag profileFlag() {
    return Flag.list("profile", "name", "Activate the services of a profile, or of all with \"*\"");
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    ComposeProject project =
        load(commandContext, parsedFlags, !parsedFlags.on("skip-interpolation"));
    project.differences().forEach(commandContext.err()::print);
    commandContext.print(project.yaml());
    return 0;
  }

  static ComposeProject load(
      CommandContext commandContext, ParsedFlags parsedFlags, boolean interpolate)
      throws IOException {
    List<String> files = new ArrayList<>();
    parsedFlags.values("compose-file", TextSplitter::csv).forEach(files::addAll);
    if (files.isEmpty()) {
      throw UsageError.conflict("specify a Compose file (with --compose-file)");
    }
    CommandContext.ClientEnvironment clientEnvironment = commandContext.clientEnvironment();
    return ComposeProject.load(
        files,
        clientEnvironment.in(),
        clientEnvironment.environment(),
        interpolate,
        parsedFlags.values("profile", name -> name),
        parsedFlags.values("env-file", Path::of));
  }
}
