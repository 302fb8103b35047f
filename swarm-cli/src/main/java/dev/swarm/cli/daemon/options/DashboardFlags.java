package dev.swarm.cli.daemon.options;

import static dev.swarm.cli.config.DaemonOption.DASHBOARD_ADDR;
import static dev.swarm.cli.config.DaemonOption.DASHBOARD_PASSWORD_FILE;
import static dev.swarm.cli.config.DaemonOption.DASHBOARD_TLS_CA_CERT;
import static dev.swarm.cli.config.DaemonOption.DASHBOARD_TLS_CERT;
import static dev.swarm.cli.config.DaemonOption.DASHBOARD_TLS_KEY;

import dev.swarm.cli.config.DaemonOption;
import dev.swarm.cli.config.DaemonSettings;
import dev.swarm.cli.daemon.api.http.TlsCertificateFiles;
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
 * The raw values of the daemon's {@code --dashboard-*} flags. An unset flag is empty.
 *
 * @param address the listen address
 * @param cert the server certificate file
 * @param key the private key file
 * @param ca the CA file for verifying client certificates
 * @param password the password file
 */
record DashboardFlags(String address, String cert, String key, String ca, String password) {
  static DashboardFlags of(DaemonSettings daemonSettings) {
    return new DashboardFlags(
        daemonSettings.text(DASHBOARD_ADDR),
        daemonSettings.text(DASHBOARD_TLS_CERT),
        daemonSettings.text(DASHBOARD_TLS_KEY),
        daemonSettings.text(DASHBOARD_TLS_CA_CERT),
        daemonSettings.text(DASHBOARD_PASSWORD_FILE));
  }

  /**
   * Validates the flags. Returns empty if the dashboard is disabled.
   *
   * @param sockets the daemon's API sockets; the dashboard uses the first
   * @throws IllegalArgumentException if a flag is invalid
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

    if (sockets.isEmpty()) {
      throw new IllegalArgumentException(
          "--dashboard-addr needs a unix:// socket in --host: the dashboard connects to the daemon"
              + " through it");
    }
    return Optional.of(
        new DashboardOptions(
            resolve(),
            new TlsCertificateFiles(given(ca), Path.of(cert), Path.of(key)),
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
