package dev.swarm.cli.sim;

import dev.swarm.cli.history.OperationHistory;
import dev.swarm.cli.history.VersionedValue;
import dev.swarm.core.control.secret.ConfigControl;
import dev.swarm.core.model.Config;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.CreateConfigRequest;
import docker.swarmkit.v1.UpdateConfigRequest;
import docker.swarmkit.v1.Version;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Simulated clients that concurrently create, update and read a few configs, and record the results
 * for a linearizability check. Half of them stay with one manager while it accepts requests, so
 * they can reach a stale leader. The others pick any manager that believes it leads.
 */
final class LinearizabilityClients {
  private static final int COUNT = 6;

  /** The number of turns, over all clients, before they move on to a new config name. */
  private static final int TURNS_PER_NAME = 30;

  private static final int OLD_NAME_ONE_IN = 5;
  private static final int LIST_ONE_IN = 8;
  private static final int ONLY_READS_PERCENT = 50;

  private final Simulation simulation;
  private final SimRandom simRandom;
  private final OperationHistory operationHistory = new OperationHistory();
  private final Map<String, String> lastIds = new HashMap<>();
  private final IdentityHashMap<Config, Map.Entry<String, VersionedValue>> listed =
      new IdentityHashMap<>();
  private int turns;
  private boolean over;

  private static final class Client {
    private final boolean stays;
    private Optional<SimManager.Process> manager = Optional.empty();

    private Client(boolean stays) {
      this.stays = stays;
    }
  }

  @FunctionalInterface
  private interface OutcomeRecorder {
    void write(long called, long returned, Optional<Boolean> answer);
  }

  LinearizabilityClients(Simulation simulation, SimRandom simRandom) {
    this.simulation = simulation;
    this.simRandom = simRandom;
  }

  void begin() {
    for (int i = 0; i < COUNT; i++) {
      next(new Client(i % 2 == 0));
    }
  }

  void end() {
    over = true;
  }

  void check() {
    List<String> violations = operationHistory.violations();
    if (!violations.isEmpty()) {
      throw new AssertionError(violations.getFirst());
    }
  }

  private void next(Client client) {
    simulation
        .time()
        .after(
            simRandom.millis(5, 500),
            () -> {
              if (!over) {
                turn(client);
              }
            });
  }

  private void turn(Client client) {
    List<SimManager.Process> open =
        simulation.managers().stream()
            .flatMap(manager -> manager.process().stream())
            .filter(SimManager.Process::leads)
            .toList();
    if (open.isEmpty() || simulation.invariants().newest().cluster().isEmpty()) {
      next(client);
      return;
    }
    SimManager.Process manager =
        client.manager.filter(one -> client.stays && open.contains(one)).orElse(simRandom.of(open));
    client.manager = Optional.of(manager);
    int newest = turns++ / TURNS_PER_NAME;
    int name = newest > 0 && simRandom.oneIn(OLD_NAME_ONE_IN) ? simRandom.below(newest) : newest;
    long called = now();
    if (simRandom.oneIn(LIST_ONE_IN)) {
      read(
          client,
          manager,
          state -> {
            operationHistory.listed(called, now(), all(state));
            next(client);
          });
    } else {
      read(client, manager, state -> use(client, manager, "config-" + name, called, state));
    }
  }

  private long now() {
    return simulation.time().nanoTime();
  }

  private Map<String, VersionedValue> all(Snapshot state) {
    Map<String, VersionedValue> all = HashMap.newHashMap(state.configs().size());
    for (Config config : state.configs().values()) {
      var entry = listed.computeIfAbsent(config, one -> Map.entry(one.name(), seen(one)));
      if (entry.getKey().startsWith("config-")) {
        all.put(entry.getKey(), entry.getValue());
      }
    }
    return all;
  }

  private static VersionedValue seen(Config config) {
    return new VersionedValue(
        config.meta().version(), config.annotations().getLabelsMap().getOrDefault("value", ""));
  }

  private void read(Client client, SimManager.Process manager, Consumer<Snapshot> then) {
    send(
        manager,
        manager.control()::read,
        (told, error) -> {
          if (told == null) {
            next(client); // a failed read is not recorded
          } else {
            then.accept(told);
          }
        });
  }

  private void use(
      Client client, SimManager.Process manager, String name, long called, Snapshot state) {
    Optional<Config> found =
        state
            .configs()
            .find(lastIds.getOrDefault(name, ""))
            .or(() ->
                state.configs().stream().filter(config -> config.name().equals(name)).findFirst());
    found.ifPresent(config -> lastIds.put(name, config.id()));
    operationHistory.read(name, called, now(), found.map(LinearizabilityClients::seen));
    if (simRandom.percent(ONLY_READS_PERCENT)) {
      next(client);
      return;
    }
    String value = "v" + turns + "-" + now();
    ConfigSpec.Builder spec =
        ConfigSpec.newBuilder()
            .setAnnotations(Annotations.newBuilder().setName(name).putLabels("value", value));
    if (found.isEmpty()) {
      spec.setData(com.google.protobuf.ByteString.copyFromUtf8("x"));
      write(
          client,
          manager,
          ConfigControl.create(CreateConfigRequest.newBuilder().setSpec(spec).build()),
          (from, to, answer) -> operationHistory.created(name, value, from, to, answer));
    } else {
      long version = found.get().meta().version();
      write(
          client,
          manager,
          ConfigControl.update(
              UpdateConfigRequest.newBuilder()
                  .setConfigId(found.get().id())
                  .setConfigVersion(Version.newBuilder().setIndex(version))
                  .setSpec(spec)
                  .build()),
          (from, to, answer) -> operationHistory.updated(name, version, value, from, to, answer));
    }
  }

  private <R> void write(
      Client client,
      SimManager.Process manager,
      Decision<R> decision,
      OutcomeRecorder outcomeRecorder) {
    long called = now();
    send(
        manager,
        () -> manager.control().submit(decision),
        (reply, error) -> {
          outcomeRecorder.write(called, now(), reply == null ? refusal(error) : Optional.of(true));
          next(client);
        });
  }

  /** Returns false if the write was rejected as a conflict, or empty if its outcome is unknown. */
  private Optional<Boolean> refusal(@Nullable Throwable error) {
    if (error instanceof RejectedException refused) {
      Rejection.Kind kind = refused.rejection().kind();
      return kind == Rejection.Kind.ALREADY_EXISTS || kind == Rejection.Kind.STALE
          ? Optional.of(false)
          : Optional.empty();
    }
    return Optional.empty();
  }

  /** Sends a request and passes on its result, or two nulls if the manager dies first. */
  private static <R> void send(
      SimManager.Process manager,
      Supplier<CompletionStage<R>> request,
      BiConsumer<@Nullable R, @Nullable Throwable> then) {
    boolean[] over = new boolean[1];
    Runnable dies =
        () -> {
          if (!over[0]) {
            over[0] = true;
            then.accept(null, null);
          }
        };
    manager.atDeath(dies);
    manager.arrives(() ->
        request
            .get()
            .whenComplete((answer, error) -> {
              if (!over[0]) {
                over[0] = true;
                manager.forgetAtDeath(dies);
                then.accept(answer, error);
              }
            }));
  }
}
