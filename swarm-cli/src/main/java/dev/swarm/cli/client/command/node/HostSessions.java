package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.SetupPlanFormatter;
import dev.swarm.cli.connection.context.SshLogin;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.install.setup.HostFacts;
import dev.swarm.core.install.setup.SetupPlan;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The sessions of one {@code swarm setup}. */
final class HostSessions implements Closeable {
  private final Map<String, HostSession> byName = new LinkedHashMap<>();

  /** Work on one host. */
  interface Operation<T> {
    void run(HostSession host, T item) throws IOException;
  }

  static HostSession openOne(CommandContext context, SshLogin login) throws IOException {
    return new HostSession(context, login, UUID.randomUUID());
  }

  /** Logs in to one host at a time, so that prompts for host keys and passwords do not mix. */
  void open(CommandContext context, List<SshLogin> logins) throws IOException {
    UUID run = UUID.randomUUID();
    List<String> failures = new ArrayList<>();
    for (SshLogin login : logins) {
      try {
        HostSession host = new HostSession(context, login, run);
        byName.put(host.name(), host);
      } catch (IOException e) {
        failures.add(Reason.of(e));
      }
    }
    if (!failures.isEmpty()) {
      throw new IOException(SetupPlanFormatter.refusal(failures));
    }
  }

  HostSession of(HostFacts host) {
    return Objects.requireNonNull(byName.get(host.name()));
  }

  /** Returns the hosts' facts, in the order of their logins. */
  List<HostFacts> inspect() throws IOException {
    Map<HostSession, HostFacts> facts = new ConcurrentHashMap<>();
    concurrently(byName.values(), host -> host, (host, _) -> facts.put(host, host.inspect()));
    return byName.values().stream().map(host -> Objects.requireNonNull(facts.get(host))).toList();
  }

  /** Runs the operation concurrently. Waits for all hosts, and then throws with all failures. */
  void forEach(List<SetupPlan.Step> steps, Operation<SetupPlan.Step> operation) throws IOException {
    concurrently(steps, step -> of(step.host()), operation);
  }

  private static <T> void concurrently(
      Collection<T> items, Function<T, HostSession> hostOf, Operation<T> operation)
      throws IOException {
    List<Future<?>> results = new ArrayList<>();
    // Reading from a process would block a virtual thread's carrier.
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (T item : items) {
        HostSession host = hostOf.apply(item);
        results.add(
            threads.submit(() -> {
              try {
                operation.run(host, item);
                return item;
              } catch (IOException e) {
                throw host.abort(e);
              }
            }));
      }
    }
    List<Throwable> failures =
        results.stream()
            .filter(result -> result.state() == Future.State.FAILED)
            .map(Future::exceptionNow)
            .toList();
    if (!failures.isEmpty()) {
      throw new IOException(
          failures.stream().map(Reason::of).collect(Collectors.joining("\n")), failures.getFirst());
    }
  }

  @Override
  public void close() throws IOException {
    for (HostSession host : byName.values()) {
      host.close();
    }
  }
}
