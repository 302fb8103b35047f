package dev.swarm.cli.daemon.demo;

import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the command lines of {@code swarm} child processes, with this JVM's options.
 *
 * @param launcher the installed {@code bin/swarm} script, if any
 */
record SwarmProcessCommandBuilder(
    Path java, List<String> options, String classPath, Optional<Path> launcher) {
  private static final String MAIN = "dev.swarm.cli.Main";

  /** Disables the optimizing compiler, which does not pay off in short-lived processes. */
  private static final String C1_ONLY = "-XX:TieredStopAtLevel=1";

  static SwarmProcessCommandBuilder current() {
    Path java =
        ProcessHandle.current()
            .info()
            .command()
            .map(Path::of)
            .orElse(Path.of(System.getProperty("java.home"), "bin", "java"));
    Optional<Path> launcher =
        Optional.ofNullable(System.getProperty("swarm.home"))
            .map(home -> Path.of(home, "bin", "swarm").toAbsolutePath())
            .filter(Files::isExecutable);
    return new SwarmProcessCommandBuilder(
        java.toAbsolutePath(),
        ManagementFactory.getRuntimeMXBean().getInputArguments(),
        System.getProperty("java.class.path"),
        launcher);
  }

  /** Returns the command line of a daemon. It runs the JVM directly, so that signals reach it. */
  List<String> daemon(List<String> arguments) {
    return inJava("daemon", arguments);
  }

  /** Returns the command line of a client command, using the launcher script if there is one. */
  List<String> client(List<String> arguments) {
    if (launcher.isEmpty()) {
      return inJava(arguments.getFirst(), arguments.subList(1, arguments.size()));
    }
    List<String> line = new ArrayList<>();
    line.add(launcher.get().toString());
    line.addAll(arguments);
    return line;
  }

  private List<String> inJava(String command, List<String> arguments) {
    List<String> line = new ArrayList<>();
    line.add(java.toString());
    line.addAll(options);
    line.add(C1_ONLY);
    line.addAll(List.of("-cp", classPath, MAIN, command));
    line.addAll(arguments);
    return line;
  }
}
