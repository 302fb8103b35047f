package dev.swarm.cli.node.engineapi.http;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Facts about this daemon and its machine that the API reports.
 *
 * @param program the daemon's version
 * @param apiMinorMin the oldest supported minor API version
 * @param apiMinorMax the newest supported minor API version
 * @param arch in Docker's spelling, such as {@code amd64}
 */
public record DaemonVersionAndHostInfo(
    String program,
    int apiMinorMin,
    int apiMinorMax,
    String hostname,
    String arch,
    int processors,
    long memoryBytes) {
  public static final int API_MINOR_MIN = 24;
  public static final int API_MINOR_MAX = 52;

  public DaemonVersionAndHostInfo {
    if (apiMinorMin > apiMinorMax) {
      throw new IllegalArgumentException(
          "invalid range of supported API versions: 1." + apiMinorMin + " to 1." + apiMinorMax);
    }
  }

  /**
   * Reads this Linux machine's host name, architecture, CPU count and memory size. The result has
   * the daemon's full API version range.
   *
   * @throws IOException if {@code /proc} cannot be read
   */
  public static DaemonVersionAndHostInfo ofThisMachine(String program) throws IOException {
    return new DaemonVersionAndHostInfo(
        program,
        API_MINOR_MIN,
        API_MINOR_MAX,
        Files.readString(Path.of("/proc/sys/kernel/hostname")).strip(),
        arch(System.getProperty("os.arch", "")),
        Runtime.getRuntime().availableProcessors(),
        memoryBytes(Files.readAllLines(Path.of("/proc/meminfo"))));
  }

  private static String arch(String java) {
    return switch (java) {
      case "x86_64" -> "amd64";
      case "aarch64" -> "arm64";
      default -> java;
    };
  }

  private static long memoryBytes(List<String> meminfo) {
    return meminfo.stream()
        .filter(line -> line.startsWith("MemTotal:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1024)
        .findFirst()
        .orElse(0);
  }

  public DaemonVersionAndHostInfo withApi(int minorMin, int minorMax) {
    return new DaemonVersionAndHostInfo(
        program, minorMin, minorMax, hostname, arch, processors, memoryBytes);
  }

  public String apiVersion() {
    return "1." + apiMinorMax;
  }

  public String minApiVersion() {
    return "1." + apiMinorMin;
  }
}
