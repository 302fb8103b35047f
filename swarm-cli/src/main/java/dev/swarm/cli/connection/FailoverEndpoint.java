package dev.swarm.cli.connection;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The managers of one swarm. Stays with one manager until that manager fails. If the swarm's
 * identity is known, skips the hosts of other swarms. Thread-safe.
 */
public final class FailoverEndpoint implements Endpoint {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(4);

  /** Long enough for an election. */
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(8);

  /** A cheap request that every role may send, and that only succeeds if a leader answers it. */
  private static final RequestTarget CHECK =
      RequestTarget.of("nodes").with("filters", "{\"id\":{\"-\":true}}");

  private final List<Endpoint> managers;
  private final Optional<SwarmIdentity> swarm;
  private volatile int current;

  public FailoverEndpoint(List<Endpoint> managers) {
    this(managers, Optional.empty());
  }

  public FailoverEndpoint(List<Endpoint> managers, Optional<SwarmIdentity> swarm) {
    this.managers = List.copyOf(managers);
    this.swarm = swarm;
  }

  /** If no manager is usable, connects to one that answers, so that its error reaches the user. */
  @Override
  public HttpConnection open(Duration timeout) throws IOException {
    List<IOException> failures = new ArrayList<>();
    List<Endpoint> reachable = new ArrayList<>();
    int first = current;
    for (int tried = 0; tried < managers.size(); tried++) {
      int index = (first + tried) % managers.size();
      try {
        HttpConnection connection =
            managers.get(index).open(alternatives() > 0 ? CONNECT_TIMEOUT : timeout);
        if (isUsable(connection)) {
          current = index;
          return connection;
        }
        connection.close();
        reachable.add(managers.get(index));
      } catch (DaemonUnreachableException | DaemonErrorException e) {
        failures.add(e);
      }
    }
    for (IOException failure : failures) {
      if (failure instanceof DaemonErrorException rejectedUser) {
        throw rejectedUser;
      }
    }
    if (reachable.isEmpty()) {
      throw new DaemonUnreachableException(failures);
    }
    return swarm.isEmpty()
        ? reachable.getFirst().open(timeout)
        : openWithoutLeader(reachable, timeout, failures);
  }

  /** Prefers a node of the swarm, which can explain the failure, to a host that is in no swarm. */
  private HttpConnection openWithoutLeader(
      List<Endpoint> reachable, Duration timeout, List<IOException> failures) throws IOException {
    HttpConnection chosen = null;
    for (Endpoint host : reachable) {
      HttpConnection unused = null;
      try {
        HttpConnection connection = host.open(timeout);
        unused = connection;
        boolean member = swarm.orElseThrow().includes(connection);
        if (member || chosen == null) {
          unused = chosen;
          chosen = connection;
        }
        if (member) {
          break;
        }
      } catch (DaemonUnreachableException e) {
        failures.add(e);
      } finally {
        if (unused != null) {
          unused.close();
        }
      }
    }
    if (chosen == null) {
      throw new DaemonUnreachableException(failures);
    }
    return chosen;
  }

  @Override
  public boolean isUsable(HttpConnection connection) {
    return swarm.isEmpty()
        ? connection.passes(CHECK, CHECK_TIMEOUT)
        : swarm.get().isServedBy(connection, CHECK_TIMEOUT);
  }

  @Override
  public Endpoint direct() {
    return alternatives() == 0 ? managers.getFirst() : this;
  }

  @Override
  public void avoid(HttpConnection failed) {
    current = (managers.indexOf(failed.endpoint()) + 1) % managers.size();
  }

  @Override
  public int alternatives() {
    return managers.size() - 1;
  }

  @Override
  public String hostHeader() {
    return managers.get(current).hostHeader();
  }

  @Override
  public boolean isRemote() {
    return true;
  }

  @Override
  public boolean usesSsh() {
    return managers.stream().anyMatch(Endpoint::usesSsh);
  }

  @Override
  public String toString() {
    return managers.stream().map(Endpoint::toString).collect(Collectors.joining(", "));
  }
}
