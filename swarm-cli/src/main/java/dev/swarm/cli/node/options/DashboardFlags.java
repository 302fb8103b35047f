package dev.swarm.cli.node.options;

import static dev.swarm.cli.config.DaemonOption.DASHBOARD_ADDR;
import static dev.swarm.cli.config.DaemonOption.DASHBOARD_PASSWORD_FILE;
import static dev.swarm.cli.config.DaemonOption.DASHBOARD_TLS_CA_CERT;
import static dev.swarm.cli.config.DaemonOption.DASHBOARD_TLS_CERT;
import static dev.swarm.cli.config.DaemonOption.DASHBOARD_TLS_KEY;

import dev.swarm.cli.config.DaemonOption;
import dev.swarm.cli.config.Settings;
import dev.swarm.cli.node.engineapi.http.TlsFiles;
import dev.swarm.core.net.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What a daemon is told about a dashboard that it serves itself.
 *
 * @param address where; empty for none
 * @param cert the file of its certificate
 * @param key the file of that one's key
 * @param ca the file of the authority of browsers' certificates; empty where they need none
 * @param password the file of the password; likewise
 */
record DashboardFlags(String address, String cert, String key, String ca, String password) {
  static DashboardFlags of(Settings settings) {
    return new DashboardFlags(
        settings.text(DASHBOARD_ADDR),
        settings.text(DASHBOARD_TLS_CERT),
        settings.text(DASHBOARD_TLS_KEY),
        settings.text(DASHBOARD_TLS_CA_CERT),
        settings.text(DASHBOARD_PASSWORD_FILE));
  }

  /**
   * @param sockets the daemon's, one of which the dashboard uses
   * @throws IllegalArgumentException in a sentence for the user
   */
  Optional<DashboardOptions> parse(List<Path> sockets) {
    if (address.isEmpty()) {
      requireNothingElse();
      return Optional.empty();
    }
    if (cert.isEmpty() || key.isEmpty()) {
      throw new IllegalArgumentException(
          "--dashboard-addr needs the PEM files --dashboard-tlscert and --dashboard-tlskey; for"
              + " local access without TLS, use 'swarm dashboard'");
    }
    if (ca.isEmpty() && password.isEmpty()) {
      throw new IllegalArgumentException(
          "--dashboard-addr would let unauthenticated clients manage the swarm: add"
              + " --dashboard-password-file or --dashboard-tlscacert, or both");
    }
    if (sockets.isEmpty()) {
      throw new IllegalArgumentException(
          "--dashboard-addr needs a unix:// socket in --host: the dashboard connects to the daemon"
              + " through it");
    }
    return Optional.of(
        new DashboardOptions(
            resolve(),
            new TlsFiles(given(ca), Path.of(cert), Path.of(key)),
            given(password),
            sockets.getFirst()));
  }

  private void requireNothingElse() {
    Map<DaemonOption, String> others =
        Map.of(
            DASHBOARD_TLS_CERT, cert,
            DASHBOARD_TLS_KEY, key,
            DASHBOARD_TLS_CA_CERT, ca,
            DASHBOARD_PASSWORD_FILE, password);
    for (DaemonOption option : new TreeMap<>(others).keySet()) {
      if (!others.getOrDefault(option, "").isEmpty()) {
        throw new IllegalArgumentException(
            option.flag().display()
                + " needs --dashboard-addr, the address on which to serve the dashboard");
      }
    }
  }

  private static Optional<Path> given(String file) {
    return Optional.of(file).filter(Predicate.not(String::isEmpty)).map(Path::of);
  }

  private InetSocketAddress resolve() {
    try {
      HostPort written = HostPort.exact(address.startsWith(":") ? "0.0.0.0" + address : address);
      return new InetSocketAddress(InetAddress.getByName(written.host()), written.port());
    } catch (IllegalArgumentException | UnknownHostException e) {
      throw new IllegalArgumentException(
          "--dashboard-addr must be a local address and port, like 10.0.0.7:8443, not " + address,
          e);
    }
  }
}
