package dev.swarm.cli.node.options;

import dev.swarm.cli.http.Endpoint;
import dev.swarm.cli.node.dashboard.AuthMethod;
import dev.swarm.cli.node.dashboard.DashboardServer;
import dev.swarm.cli.node.dashboard.PasswordAuth;
import dev.swarm.cli.node.engineapi.http.TlsCertificateFiles;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.port.Clock;
import dev.swarm.core.port.IdSource;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The settings of the dashboard that the daemon serves.
 *
 * @param tls if it includes a CA, browsers need a client certificate from that CA
 * @param password the password file; if absent, the client certificate is sufficient, and without a
 *     CA only users can sign in
 * @param socket the daemon's API socket, to which the dashboard forwards requests
 */
public record DashboardOptions(
    InetSocketAddress address, TlsCertificateFiles tls, Optional<Path> password, Path socket) {

  public String url() {
    return "https://" + HostPort.of(address);
  }

  public DashboardServer start(IdSource ids, Clock clock) throws IOException {
    AuthMethod authMethod =
        password.isPresent()
            ? PasswordAuth.read(password.get(), clock)
            : tls.ca().isPresent() ? new AuthMethod.Certificate() : new AuthMethod.UsersOnly();
    return DashboardServer.start(
        address, Optional.of(tls), authMethod, new Endpoint.Unix(socket), ids, clock);
  }
}
