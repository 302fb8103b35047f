package dev.swarm.cli.daemon.command;

import dev.swarm.cli.config.ServerCommand;
import dev.swarm.cli.daemon.demo.Demo;
import dev.swarm.cli.daemon.demo.DemoPrinter;
import dev.swarm.cli.daemon.log.JavaLoggingBridge;
import dev.swarm.cli.terminal.InvalidFlagException;
import dev.swarm.cli.terminal.Sleeper;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The {@code swarm demo} command: runs three daemons on this machine and demonstrates a failover.
 */
public final class DemoCommand {
  private DemoCommand() {}

  /** Runs {@code swarm demo} and returns the exit code. Called by reflection. */
  public static int run(String[] arguments) {
    return ServerCommandRunner.run(ServerCommand.DEMO, arguments, DemoCommand::call);
  }

  private static int call(ServerArguments arguments) throws InterruptedException {
    Optional<Integer> port = arguments.port();
    boolean keep = arguments.isOn("keep");
    boolean engine = arguments.isOn("engine");
    if (engine && port.isPresent()) {
      throw new InvalidFlagException(
          "--port cannot be used with --engine, which always uses port 8080");
    }
    JavaLoggingBridge.bridge();
    // Always UTF-8, to match the output of the client commands that the demo runs.
    PrintStream out =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null if there is no terminal
    Console console = System.console();
    boolean terminal = console != null && console.isTerminal() && System.getenv("NO_COLOR") == null;
    return new Demo(new DemoPrinter(out, terminal), Sleeper.real(), port, keep, engine).run();
  }
}
