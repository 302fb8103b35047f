package dev.swarm.cli.connection.context;

import dev.swarm.cli.connection.ClientTls;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.FailoverEndpoint;
import dev.swarm.cli.connection.SshEndpoint;
import dev.swarm.cli.connection.SwarmIdentity;
import dev.swarm.cli.connection.TlsEndpoint;
import dev.swarm.core.net.HostPort;
import dev.swarm.host.TextFileReader;
import dev.swarm.host.tls.UserCredential;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The addresses of a swarm's managers, and how a client identifies itself to them.
 *
 * @param user the user's name, if the certificate came from a credential file; otherwise empty
 * @param userPort the managers' port for users, to which an {@code ssh://} host tunnels TLS
 * @param logins the SSH logins by node ID
 * @param swarmId the ID that {@code swarm setup} has stored; empty if any swarm may answer
 */
public record ClientContext(
    List<String> hosts,
    Optional<ClientTls> tls,
    String user,
    int userPort,
    Map<String, SshLogin> logins,
    String swarmId) {
  public static final int USER_PORT = 2376;
  public static final ClientContext EMPTY =
      new ClientContext(List.of(), Optional.empty(), "", USER_PORT);

  private static final int CREDENTIAL_BYTES_MAX = 128 * 1024;

  public ClientContext(List<String> hosts, Optional<ClientTls> tls, String user, int userPort) {
    this(hosts, tls, user, userPort, Map.of(), "");
  }

  /** Reads a credential file from {@code swarm user create}. */
  public static ClientContext ofCredential(Path file) throws IOException {
    UserCredential credential;
    try {
      credential = UserCredential.parse(TextFileReader.read(file, CREDENTIAL_BYTES_MAX));
    } catch (IllegalArgumentException e) {
      throw new IOException("cannot use " + file + ": " + e.getMessage(), e);
    }
    List<HostPort> managers = credential.engineApi();
    return new ClientContext(
        managers.stream().map(address -> "tcp://" + address).toList(),
        Optional.of(ClientTls.of(credential)),
        credential.user(),
        managers.isEmpty() ? USER_PORT : managers.getFirst().port());
  }

  /** Returns this context with {@code others} as its hosts, if there are any. */
  public ClientContext at(List<String> others) {
    return others.isEmpty()
        ? this
        : new ClientContext(others, tls, user, userPort, logins, swarmId);
  }

  /**
   * Returns this context with a node's login, which replaces the node's earlier login and that of
   * an earlier node on the host. A manager also becomes one of the hosts, unless the context has
   * TLS.
   */
  public ClientContext withNode(String nodeId, SshLogin login, boolean manager) {
    Map<String, SshLogin> newLogins = new HashMap<>(logins);
    newLogins.values().removeIf(other -> other.target().equals(login.target()));
    SshLogin moved = newLogins.put(nodeId, login);
    Set<String> newHosts = new LinkedHashSet<>(hosts);
    if (manager && tls.isEmpty()) {
      if (moved != null) {
        newHosts.remove(moved.target().url());
      }
      newHosts.add(login.target().url());
    }
    return new ClientContext(List.copyOf(newHosts), tls, user, userPort, newLogins, swarmId);
  }

  /**
   * Returns this context for the swarm {@code id}, without the hosts and logins of an earlier
   * swarm. A context with TLS needs no ID, because its CA identifies the swarm.
   */
  public ClientContext forSwarm(String id) {
    if (tls.isPresent()) {
      return this;
    }
    return swarmId.isEmpty() || swarmId.equals(id)
        ? new ClientContext(hosts, tls, user, userPort, logins, id)
        : new ClientContext(List.of(), tls, user, userPort, Map.of(), id);
  }

  /**
   * Returns this context without the logins of former nodes, and without the hosts of former
   * managers. The hosts stay if none would be left.
   */
  public ClientContext retaining(Set<String> nodeIds, Set<String> managerIds) {
    Map<String, SshLogin> newLogins = new HashMap<>(logins);
    newLogins.keySet().retainAll(nodeIds);
    List<String> newHosts = new ArrayList<>(hosts);
    logins.forEach((nodeId, login) -> {
      if (tls.isEmpty() && !managerIds.contains(nodeId)) {
        newHosts.remove(login.target().url());
      }
    });
    return newHosts.isEmpty()
        ? this
        : new ClientContext(List.copyOf(newHosts), tls, user, userPort, newLogins, swarmId);
  }

  /** Whether the daemon is one of the hosts, or is on the host of a login. */
  boolean knows(Endpoint daemon) {
    return Stream.concat(
            hosts.stream(), logins.values().stream().map(login -> login.target().url()))
        .anyMatch(host -> Endpoint.parse(host).toString().equals(daemon.toString()));
  }

  /**
   * Returns the endpoint for all hosts.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public Endpoint endpoint() {
    return endpoint(_ -> {});
  }

  /**
   * {@code onHosts} receives the host that has answered, followed by the managers that it knows.
   */
  Endpoint endpoint(Consumer<List<String>> onHosts) {
    if (hosts.isEmpty()) {
      throw new IllegalArgumentException("no manager's address is known: give one with --host");
    }
    List<Endpoint> all = hosts.stream().distinct().map(host -> endpoint(host, onHosts)).toList();
    if (!swarmId.isEmpty()) {
      return new FailoverEndpoint(all, Optional.of(new SwarmIdentity(swarmId, logins.keySet())));
    }
    return all.size() == 1 ? all.getFirst() : new FailoverEndpoint(all);
  }

  private Endpoint withIdentity(Endpoint endpoint) {
    if (endpoint instanceof SshEndpoint ssh) {
      for (SshLogin login : logins.values()) {
        if (login.target().equals(ssh.target())) {
          return new SshEndpoint(
              ssh.executable(),
              ssh.target(),
              ssh.socket(),
              ssh.tunnel(),
              login.identity(),
              ssh.sharesLogin());
        }
      }
    }
    return endpoint;
  }

  private Endpoint endpoint(String host, Consumer<List<String>> onHosts) {
    Endpoint plain = withIdentity(Endpoint.parse(host));
    if (tls.isEmpty()) {
      return plain;
    }
    if (plain instanceof Endpoint.Tcp tcp) {
      // The users' CA signs server certificates only for this swarm's managers, so a manager may
      // be reached by any name, such as that of a port forwarding.
      return new TlsEndpoint(
          tcp.at(),
          tls.get(),
          user.isEmpty(),
          managers ->
              onHosts.accept(
                  Stream.concat(Stream.of(host), managers.stream().map(each -> "tcp://" + each))
                      .distinct()
                      .toList()));
    }
    if (plain instanceof SshEndpoint ssh) {
      return ssh.through(new SshEndpoint.Tunnel(userPort, tls.get()));
    }
    // Ignoring the certificate would make a restricted user's commands an administrator's.
    throw new IllegalArgumentException(
        "cannot use a certificate with " + plain + ": use a tcp:// or ssh:// host");
  }
}
