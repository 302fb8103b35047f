package dev.swarm.cli.e2e.embedding;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds the {@code java} command line for test programs that embed a Swarm node. */
final class JavaCommand {
  /** Hides the modules that Temurin's JRE lacks, and a few that it has. */
  static final String JRE_MODULES =
      "--limit-modules=java.se,jdk.httpserver,jdk.jfr,jdk.management,jdk.net,"
          + "jdk.unsupported,jdk.zipfs";

  private JavaCommand() {}

  static List<String> command(String classPath, String... mainClassAndArguments) {
    return java("-cp", classPath, mainClassAndArguments);
  }

  static List<String> jar(Path jar, String... arguments) {
    return java("-jar", jar.toString(), arguments);
  }

  static List<String> module(String modulePath, String main) {
    return java("-p", modulePath, "-m", main);
  }

  /**
   * Returns the same command with only a JRE's modules. A source file needs the compiler, and the
   * limit would hide a module path's providers.
   */
  static List<String> onJre(List<String> command) {
    List<String> words = new ArrayList<>(command);
    if (words.stream().noneMatch(word -> word.equals("-p") || word.endsWith(".java"))) {
      words.add(1, JRE_MODULES);
    }
    return words;
  }

  private static List<String> java(String option, String path, String... arguments) {
    List<String> words = new ArrayList<>();
    words.add(System.getProperty("java.home") + "/bin/java");
    words.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    words.addAll(List.of("--enable-native-access=ALL-UNNAMED", option, path));
    words.addAll(List.of(arguments));
    return words;
  }
}
