package dev.swarm.cli.node.options;

import dev.swarm.cli.http.Endpoint;
import dev.swarm.cli.node.dashboard.DashboardServer;
import dev.swarm.cli.node.dashboard.Entrance;
import dev.swarm.cli.node.dashboard.Password;
import dev.swarm.cli.node.engineapi.http.TlsFiles;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.IdSource;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A dashboard that is served as long as the daemon runs.
 *
 * @param tls with an authority, who needs a certificate of it
 * @param password the file that has one; without it the certificate is enough
 * @param socket the daemon's own, by which the page's requests reach it as everybody's do
 */
public record DashboardOptions(
    InetSocketAddress address, TlsFiles tls, Optional<Path> password, Path socket) {
  public DashboardOptions {
    if (tls.ca().isEmpty() && password.isEmpty()) {
      throw new IllegalArgumentException("the dashboard requires a password or a client CA");
    }
  }

  public String url() {
    return "https://" + HostPort.of(address);
  }

  public DashboardServer start(IdSource ids, Clock clock) throws IOException {
    Entrance entrance =
        password.isPresent() ? Password.read(password.get(), clock) : new Entrance.Certificate();
    return DashboardServer.start(
        address, Optional.of(tls), entrance, new Endpoint.Unix(socket), ids, clock);
  }
}
