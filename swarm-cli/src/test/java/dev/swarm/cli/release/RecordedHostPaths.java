package dev.swarm.cli.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Leads a recording's absolute host paths into a test's directory. Like the recorded ports, the
 * link serves one test at a time.
 */
final class RecordedHostPaths implements AutoCloseable {
  static final Path ROOT = Path.of("/tmp/swarm-recorded-host");

  private RecordedHostPaths() {}

  /** Must precede the start of {@code node}, whose engine then shares its host paths. */
  static RecordedHostPaths link(Path directory, String node) throws IOException {
    Files.createDirectories(directory.resolve(node + "-volumes-root"));
    Files.deleteIfExists(ROOT); // from a killed test
    Files.createSymbolicLink(ROOT, Files.createDirectories(directory.resolve(node + "-host")));
    return new RecordedHostPaths();
  }

  @Override
  public void close() throws IOException {
    Files.delete(ROOT);
  }
}
