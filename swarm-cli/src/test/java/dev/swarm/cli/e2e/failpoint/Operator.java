package dev.swarm.cli.e2e.failpoint;

import com.google.protobuf.ByteString;
import dev.swarm.host.NodeThreads;
import dev.swarm.node.InitRequest;
import dev.swarm.node.LocalRole;
import dev.swarm.node.SwarmNode;
import dev.swarm.node.client.JoinTokens;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.api.InvalidUnlockKeyException;
import dev.swarm.worker.api.NodePhase;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.RootCA;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs commands through the public API, and repeats each until its effect shows. */
final class Operator {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(4);
  private static final int LARGE_CONFIG_BYTES = 450_000;

  final TrialSwarm swarm;
  private final Map<Machine, NodeRole> roles = new ConcurrentHashMap<>();
  private final Set<String> unlockKeys = ConcurrentHashMap.newKeySet();
  private final Set<String> lostVoters = ConcurrentHashMap.newKeySet();

  Operator(TrialSwarm swarm) {
    this.swarm = swarm;
  }

  /** The members, with the roles that the commands so far have asked for. */
  Map<Machine, NodeRole> roles() {
    return roles;
  }

  List<Machine> managers() {
    return swarm.machines().filter(machine -> roles.get(machine) == NodeRole.MANAGER).toList();
  }

  private Machine anyManager() {
    return swarm
        .machines()
        .filter(machine -> machine.isConnected() && machine.role().isManager())
        .max(Comparator.comparing(machine -> machine.role() == LocalRole.LEADER))
        .orElseThrow(() -> new IllegalStateException("no manager is available"));
  }

  SwarmClient client() {
    return anyManager().node().client().withTimeout(CALL_TIMEOUT);
  }

  private <T> T repeat(String what, Supplier<T> command) {
    List<T> result = new ArrayList<>();
    swarm.await(
        what,
        () -> {
          List<Boot> running = swarm.machines().filter(Machine::isOn).map(Machine::boot).toList();
          T reply = command.get();
          // The threads of a crashed node can still reply.
          return running.stream().noneMatch(Boot::hasCrashed) && result.add(reply);
        });
    return result.getFirst();
  }

  private void until(String what, BooleanSupplier done, Runnable command) {
    swarm.await(
        what,
        () -> {
          if (!done.getAsBoolean()) {
            command.run();
          }
          return done.getAsBoolean();
        });
  }

  /** Creates a swarm of the manager m1 and the bystander. */
  Machine init() {
    Machine first = swarm.add("m1");
    first.run(node -> node.init(first.address()));
    roles.put(first, NodeRole.MANAGER);
    join(swarm.add(TrialSwarm.BYSTANDER), NodeRole.WORKER);
    return first;
  }

  /** Joins the managers m2, m3 and so on, and returns the last manager. */
  Machine growTo(int count) {
    for (int number = managers().size() + 1; number <= count; number++) {
      join(swarm.add("m" + number), NodeRole.MANAGER);
    }
    return managers().getLast();
  }

  /** Lengthens the Raft log, and leaves the state small. */
  void writeMegabytes(int megabytes) {
    for (int written = 0; written < megabytes << 20; written += LARGE_CONFIG_BYTES) {
      SwarmClient patient = anyManager().node().client();
      patient
          .configs()
          .remove(patient.configs().create("large", new byte[LARGE_CONFIG_BYTES]).getId());
    }
  }

  void join(Machine machine, NodeRole role) {
    until(
        machine + " has joined",
        () ->
            role == NodeRole.MANAGER
                ? machine.role().isManager()
                : machine.role() == LocalRole.WORKER,
        () -> machine.run(node -> joinIfIdle(node, role)));
    roles.put(machine, role);
  }

  private void joinIfIdle(SwarmNode node, NodeRole role) {
    if (node.phase() == NodePhase.INACTIVE) {
      JoinTokens tokens = client().joinTokens();
      node.join(
          role == NodeRole.MANAGER ? tokens.manager() : tokens.worker(), anyManager().address());
    }
  }

  void promote(Machine machine) {
    var _ = repeat(machine + " is promoted", () -> client().nodes().promote(machine.id()));
    roles.put(machine, NodeRole.MANAGER);
  }

  void demote(Machine machine) {
    var _ = repeat(machine + " is demoted", () -> client().nodes().demote(machine.id()));
    roles.put(machine, NodeRole.WORKER);
  }

  /** Waits for the swarm's record, which also changes while the machine is off. */
  void awaitRecordedRole(Machine machine) {
    swarm.await(
        machine + " is listed as " + roles.get(machine),
        () -> client().nodes().get(machine.id()).getRole() == roles.get(machine));
  }

  void awaitWorker(Machine machine) {
    swarm.await(
        machine + " is a worker",
        () ->
            machine.role() == LocalRole.WORKER
                && !Files.exists(machine.directory.resolve("swarm/manager")));
  }

  /** Demotes and removes a node. */
  void remove(String id) {
    until(
        "node " + id + " is removed",
        () -> client().nodes().find(id).isEmpty(),
        () -> {
          client().nodes().demote(id);
          client().nodes().forceRemove(id);
        });
    lostVoters.remove(id);
  }

  /** Gives a manager's machine an empty disk, and returns the ID of the lost node. */
  String reinstall(Machine machine) {
    String lost = machine.id();
    machine.crash();
    machine.lose("");
    machine.start();
    roles.remove(machine);
    lostVoters.add(lost);
    return lost;
  }

  /** The number of voters that no machine runs. */
  int lostVoters() {
    return lostVoters.size();
  }

  void leave(Machine machine) {
    roles.remove(machine);
    until(
        machine + " has left",
        () -> machine.node().phase() == NodePhase.INACTIVE,
        () -> machine.run(node -> node.leave(true)));
  }

  void changeAddress(Machine machine) {
    machine.addAddress();
    runToItsEnd(
        machine,
        "has its new address",
        node -> node.changeAddress(machine.address(), machine.address()));
  }

  void forceNewCluster(Machine machine) {
    runToItsEnd(
        machine,
        "has forced a new cluster",
        node -> node.init(InitRequest.of(machine.address()).withForceNewCluster()));
    roles.replaceAll((member, _) -> member == machine ? NodeRole.MANAGER : NodeRole.WORKER);
  }

  private void runToItsEnd(Machine machine, String what, Consumer<SwarmNode> command) {
    var _ =
        repeat(
            machine + " " + what,
            () -> {
              machine.run(command);
              return machine;
            });
  }

  void rotateCa() {
    Supplier<RootCA> root = () -> client().cluster().getRootCa();
    ByteString before = repeat("the root CA is known", root).getCaCert();
    var _ =
        repeat(
            "the rotation has begun",
            () -> client().updateCluster(spec -> spec.getCaConfigBuilder().setForceRotate(1)));
    swarm.await("the rotation has ended", () -> !root.get().getCaCert().equals(before));
  }

  void enableAutolock() {
    var _ =
        repeat(
            "autolock is on",
            () ->
                client()
                    .updateCluster(
                        spec -> spec.getEncryptionConfigBuilder().setAutoLockManagers(true)));
    noteUnlockKey();
  }

  void rotateUnlockKey() {
    String before = noteUnlockKey();
    until(
        "the unlock key has changed",
        () -> !noteUnlockKey().equals(before),
        () -> client().rotateUnlockKey());
  }

  private String noteUnlockKey() {
    String key = repeat("the unlock key is known", () -> anyManager().node().unlockKey());
    unlockKeys.add(key);
    return key;
  }

  /** Starts a machine. If it is locked, tries each unlock key that the swarm has had. */
  void start(Machine machine) {
    machine.start();
    if (machine.boot().node().filter(node -> node.phase() == NodePhase.LOCKED).isPresent()) {
      swarm.await(
          machine + " is unlocked",
          () -> unlockKeys.stream().anyMatch(key -> unlock(machine, key)));
    }
  }

  private static boolean unlock(Machine machine, String key) {
    try {
      machine.run(node -> node.unlock(key));
      return true;
    } catch (CompletionException e) {
      if (e.getCause() instanceof InvalidUnlockKeyException) {
        return false;
      }
      throw e;
    }
  }

  static void concurrently(List<Machine> machines, Consumer<Machine> command) {
    CompletableFuture.allOf(
            machines.stream()
                .map(machine ->
                    CompletableFuture.runAsync(() -> command.accept(machine), NodeThreads::start))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }
}
