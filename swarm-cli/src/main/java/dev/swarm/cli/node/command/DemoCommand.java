package dev.swarm.cli.node.command;

import dev.swarm.cli.node.demo.Demo;
import dev.swarm.cli.node.demo.DemoPrinter;
import dev.swarm.cli.node.log.JavaLoggingBridge;
import dev.swarm.cli.terminal.Sleeper;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code swarm demo} command: runs three daemons on this machine and demonstrates a failover.
 */
@Command(
    name = "swarm demo",
    description = {
      "Start a swarm of three daemons on this machine, without root or Docker, run a small web"
          + " server on it, switch one node off and watch the swarm repair itself.",
      "Takes less than a minute and removes everything afterwards, also on Ctrl-C."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
public final class DemoCommand implements Callable<Integer> {
  private static final int PORT_MAX = 65_535;

  @CommandLine.Spec
  private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

  @Option(names = "--keep", description = "Keep the swarm running after the demo, until Ctrl-C")
  private boolean keep;

  @Option(
      names = "--engine",
      description =
          "Run a stack of containers on three Docker Engines in network namespaces (requires root)")
  private boolean engine;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Port of the demo web server on 127.0.0.1 (default: 8080, or a free port)")
  private Optional<Integer> port = Optional.empty();

  /** Runs {@code swarm demo} and returns the exit code. Called by reflection. */
  public static int run(String[] arguments) {
    return ServerCommandRunner.run(new DemoCommand(), arguments);
  }

  @Override
  public Integer call() throws InterruptedException {
    if (port.isPresent() && (port.get() < 1 || port.get() > PORT_MAX)) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "--port must be a number from 1 to 65535, not " + port.get());
    }
    if (engine && port.isPresent()) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "--port cannot be used with --engine, which always uses port 8080");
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
