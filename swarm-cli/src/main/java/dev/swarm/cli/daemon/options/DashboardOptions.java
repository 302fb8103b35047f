package dev.swarm.cli.daemon.options;

import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.daemon.api.http.TlsCertificateFiles;
import dev.swarm.cli.daemon.dashboard.AuthMethod;
import dev.swarm.cli.daemon.dashboard.DashboardServer;
import dev.swarm.cli.daemon.dashboard.PasswordAuth;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.net.HostPort;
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
