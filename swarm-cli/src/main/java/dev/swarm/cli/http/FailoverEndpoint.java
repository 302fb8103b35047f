package dev.swarm.cli.http;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Several managers of one swarm. Stays with one manager until that manager fails. Thread-safe. */
public final class FailoverEndpoint implements Endpoint {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(4);

  /** Long enough for an election. */
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(8);

  /** A cheap request that every role may send, and that only succeeds if a leader answers it. */
  private static final RequestTarget CHECK =
      RequestTarget.of("nodes").with("filters", "{\"id\":{\"-\":true}}");

  private final List<Endpoint> managers;
  private volatile int current;

  public FailoverEndpoint(List<Endpoint> managers) {
    this.managers = List.copyOf(managers);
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
        HttpConnection connection = managers.get(index).open(CONNECT_TIMEOUT);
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
    return reachable.getFirst().open(timeout);
  }

  @Override
  public boolean isUsable(HttpConnection connection) {
    return connection.passes(CHECK, CHECK_TIMEOUT);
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
