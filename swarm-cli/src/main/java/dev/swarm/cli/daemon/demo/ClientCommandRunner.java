package dev.swarm.cli.daemon.demo;

import dev.swarm.host.exec.Programs;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs {@code swarm} client commands against the demo's nodes, each in a separate process. */
final class ClientCommandRunner {
  private static final long SECONDS_MAX = 180;

  private final SwarmProcessCommandBuilder commandBuilder;
  private final DemoPrinter demoPrinter;
  private final List<Process> running = new ArrayList<>();
  private boolean closed;

  ClientCommandRunner(SwarmProcessCommandBuilder commandBuilder, DemoPrinter demoPrinter) {
    this.commandBuilder = commandBuilder;
    this.demoPrinter = demoPrinter;
  }

  /**
   * Prints and runs a {@code swarm} command with inherited output, and waits for it.
   *
   * @throws DemoFailedException if it fails or takes more than three minutes
   */
  void run(DemoNode node, String... words) throws DemoFailedException, InterruptedException {
    show(node, words);
    await(start(node, Redirect.INHERIT, words), true, words);
  }

  /**
   * Runs a command on several nodes concurrently, and prints the outputs in order.
   *
   * @param strict whether to throw if the command fails on any node
   * @param words the arguments; the command's output must fit in a pipe buffer
   * @throws DemoFailedException if it takes more than three minutes
   */
  void runOnEach(List<DemoNode> nodes, boolean strict, String... words)
      throws DemoFailedException, InterruptedException {
    List<Process> processes = new ArrayList<>();
    for (DemoNode node : nodes) {
      processes.add(start(node, Redirect.PIPE, words));
    }
    for (int i = 0; i < nodes.size(); i++) {
      show(nodes.get(i), words);
      Process process = processes.get(i);
      try {
        await(process, strict, words);
      } finally {
        demoPrinter.line(output(process));
      }
    }
  }

  private void show(DemoNode node, String... words) {
    demoPrinter.command(node.name(), "swarm " + String.join(" ", words));
  }

  private static String name(String... words) {
    return "\"swarm " + words[0] + (words[1].startsWith("-") ? "\"" : " " + words[1] + "\"");
  }

  private static void await(Process process, boolean strict, String... words)
      throws DemoFailedException, InterruptedException {
    if (!process.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new DemoFailedException(name(words) + " did not finish within " + SECONDS_MAX + " s");
    }
    if (strict && process.exitValue() != 0) {
      throw new DemoFailedException(name(words) + " exited with code " + process.exitValue());
    }
  }

  private static String output(Process process) {
    try {
      return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      return "(cannot read its output: " + e.getMessage() + ")";
    }
  }

  private synchronized Process start(DemoNode node, Redirect output, String... words)
      throws DemoFailedException {
    if (closed) {
      throw new DemoFailedException("cannot start a command: the demo is shutting down");
    }
    ProcessBuilder builder =
        Programs.builder(commandBuilder.client(List.of(words)))
            .redirectInput(Redirect.from(Path.of("/dev/null").toFile()))
            .redirectOutput(output)
            .redirectError(output)
            .redirectErrorStream(output.equals(Redirect.PIPE));
    builder.environment().put("SWARM_HOST", node.host());
    builder.environment().remove("SWARM_CREDENTIAL");
    try {
      Process process = builder.start();
      running.removeIf(earlier -> !earlier.isAlive());
      running.add(process);
      return process;
    } catch (IOException e) {
      throw new DemoFailedException(name(words) + " cannot be started: " + e.getMessage(), e);
    }
  }

  /** Kills the running commands and rejects new ones. */
  synchronized void close() {
    closed = true;
    running.forEach(Process::destroyForcibly);
  }
}
