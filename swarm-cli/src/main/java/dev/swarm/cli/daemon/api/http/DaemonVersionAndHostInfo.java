package dev.swarm.cli.daemon.api.http;

import java.util.function.Supplier;

/**
 * Facts about this daemon and its machine that the API reports.
 *
 * @param daemonVersion the daemon's version
 * @param apiMinorMin the oldest supported minor API version
 * @param apiMinorMax the newest supported minor API version
 * @param arch in Docker's spelling, such as {@code amd64}
 * @param host reads the facts that can change while the daemon runs
 */
public record DaemonVersionAndHostInfo(
    String daemonVersion, int apiMinorMin, int apiMinorMax, String arch, Supplier<HostFacts> host) {
  public static final int API_MINOR_MIN = 24;
  public static final int API_MINOR_MAX = 52;

  public DaemonVersionAndHostInfo {
    if (apiMinorMin > apiMinorMax) {
      throw new IllegalArgumentException(
          "invalid range of supported API versions: 1." + apiMinorMin + " to 1." + apiMinorMax);
    }
  }

  public DaemonVersionAndHostInfo withApi(int minorMin, int minorMax) {
    return new DaemonVersionAndHostInfo(daemonVersion, minorMin, minorMax, arch, host);
  }

  public String apiVersion() {
    return "1." + apiMinorMax;
  }

  public String minApiVersion() {
    return "1." + apiMinorMin;
  }
}
