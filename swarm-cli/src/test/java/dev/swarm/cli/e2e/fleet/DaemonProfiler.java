package dev.swarm.cli.e2e.fleet;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Records one step of the daemon at a time with Java Flight Recorder. */
final class DaemonProfiler {
  /** The JVM options with which the daemon must run to get accurate and complete stacks. */
  static final String JAVA_OPTIONS =
      "-XX:+UnlockDiagnosticVMOptions -XX:+DebugNonSafepoints"
          + " -XX:FlightRecorderOptions=stackdepth=128";

  /** The JVM option that records from the start of the process, in place of {@link #start}. */
  static final String RECORD_FROM_START = "-XX:StartFlightRecording=name=step,settings=profile";

  private DaemonProfiler() {}

  static void start(ProcessHandle daemon) {
    jcmd(daemon, "JFR.start", "name=step", "settings=profile");
  }

  static void stop(ProcessHandle daemon, Path recording) {
    jcmd(daemon, "JFR.stop", "name=step", "filename=" + recording);
  }

  /** Writes the live objects by class. This forces a full garbage collection. */
  static void writeHistogram(ProcessHandle daemon, Path file) throws IOException {
    Files.writeString(file, jcmd(daemon, "GC.heap_info") + jcmd(daemon, "GC.class_histogram"));
  }

  private static String jcmd(ProcessHandle daemon, String... command) {
    List<String> words = new ArrayList<>();
    words.add(System.getProperty("java.home") + "/bin/jcmd");
    words.add(Long.toString(daemon.pid()));
    words.addAll(List.of(command));
    return ExternalCommands.run(words).ok();
  }
}
