package dev.swarm.cli.e2e.torture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Poller;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Changes the managers with the CLI, and repeats each command that a fault has interrupted. */
final class Operator {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final FaultTestCluster cluster;
  private final Runnable awaitWrites;
  private final Map<FaultTestNode, String> ids = new ConcurrentHashMap<>();
  private final Set<String> unlockKeys = ConcurrentHashMap.newKeySet();
  private final AtomicInteger turns = new AtomicInteger();
  private volatile boolean autolock;

  /**
   * @param awaitWrites returns when the swarm has acknowledged further writes
   */
  Operator(FaultTestCluster cluster, Runnable awaitWrites) throws IOException {
    this.cluster = cluster;
    this.awaitWrites = awaitWrites;
    for (FaultTestNode machine : cluster.machines()) {
      noteId(machine);
    }
  }

  void promote(FaultTestNode machine) {
    repeat("node", "promote", id(machine));
    cluster.expectManager(machine, true);
  }

  void demote(FaultTestNode machine) {
    repeat("node", "demote", id(machine));
    cluster.expectManager(machine, false);
  }

  void leave(FaultTestNode machine) {
    forget(machine);
    await(
        machine + " has left",
        () ->
            machine.state().equals("inactive")
                || machine.host().swarm("leave", "--force").succeeded());
  }

  void reinstall(FaultTestNode machine) {
    forget(machine);
    machine.reinstall();
  }

  private void forget(FaultTestNode machine) {
    ids.remove(machine);
    cluster.expectManager(machine, false);
  }

  /** Also removes the nodes that the machine was before, or became in an interrupted join. */
  void joinAsManager(FaultTestNode machine) {
    await(
        machine + " has joined",
        () -> {
          if (machine.state().equals("inactive")) {
            FaultTestNode asked = nextManager();
            String token = asked.host().swarm("join-token", "-q", "manager").line();
            machine.host().swarm("join", "--token", token, asked.host().address() + ":2377").ok();
          }
          return machine.state().equals("active") && noteId(machine);
        });
    cluster.expectManager(machine, true);
    removeFormerNodes();
  }

  void removeFormerNodes() {
    await(
        "the former nodes are removed",
        () -> {
          for (JsonNode node : nextManager().get("nodes")) {
            String id = node.path("ID").asText();
            if (!ids.containsValue(id)) {
              onManager("node", "demote", id).ok();
              onManager("node", "rm", "--force", id).ok();
            }
          }
          return true;
        });
  }

  void advertiseAddress(FaultTestNode machine) {
    repeatOn(machine, "update", "--advertise-addr", machine.host().address());
  }

  void rotateCa() {
    Callable<String> root =
        () -> nextManager().get("swarm").path("TLSInfo").required("TrustRoot").asText();
    String before = answer("the root CA is known", root);
    repeat("ca", "--rotate", "--detach");
    await(
        "the rotation has ended",
        () ->
            !root.call().equals(before)
                && !nextManager().get("swarm").path("RootRotationInProgress").asBoolean());
  }

  boolean hasAutolock() {
    return autolock;
  }

  void setAutolock(boolean wanted) {
    repeat("update", "--autolock=" + wanted);
    autolock = wanted;
    if (wanted) {
      noteUnlockKey();
    }
  }

  /** Notes the key after each attempt, because a manager can store the key of a failed one. */
  void rotateUnlockKey() {
    await(
        "the unlock key has changed",
        () -> {
          var _ = onManager("unlock-key", "--rotate");
          return noteUnlockKey();
        });
  }

  /** Returns whether the key is new. */
  private boolean noteUnlockKey() {
    return unlockKeys.add(
        answer("the unlock key is known", () -> onManager("unlock-key", "-q").line()));
  }

  /** Tries each key that the swarm has had, if the machine is locked. */
  void unlock(FaultTestNode machine) {
    await(
        machine + " is unlocked",
        () ->
            !machine.state().equals("locked")
                || unlockKeys.stream()
                    .anyMatch(
                        key -> machine.host().daemon().swarmWithInput(key, "unlock").succeeded()));
  }

  /**
   * Loses the first of the {@code managers}, until one too few remain. The last quorum writes
   * first, so that every survivor has all acknowledged writes.
   */
  void loseQuorum(List<FaultTestNode> managers) {
    int spare = (managers.size() - 1) / 2;
    managers.subList(0, spare).forEach(FaultTestNode::lose);
    awaitWrites.run();
    managers.get(spare).lose();
  }

  FaultTestNode managerToRecoverFrom() {
    return answer(
        "health names the manager to recover from",
        () -> {
          String problems = nextManager().get("swarm", "health").path("Problems").toString();
          return cluster.managers().stream()
              .filter(manager -> !manager.isLost())
              .filter(manager -> problems.contains("--force-new-cluster' on manager " + manager))
              .findAny()
              .orElseThrow(() -> new AssertionError(problems));
        });
  }

  void forceNewCluster(FaultTestNode machine) {
    repeatOn(machine, "init", "--force-new-cluster", "--advertise-addr", machine.host().address());
    cluster.managers().forEach(manager -> cluster.expectManager(manager, manager == machine));
  }

  /** Starts one at a time, because together the lost managers could continue as a second swarm. */
  void startLostManagers() {
    for (FaultTestNode machine : cluster.machines()) {
      if (machine.isLost()) {
        machine.start();
        unlock(machine);
        await(machine + " is a worker", () -> machine.hasRole(false));
      }
    }
  }

  private boolean noteId(FaultTestNode machine) throws IOException {
    String id = machine.get("info").path("Swarm").path("NodeID").asText();
    ids.put(machine, id);
    return !id.isEmpty();
  }

  private String id(FaultTestNode machine) {
    return Objects.requireNonNull(ids.get(machine));
  }

  private FaultTestNode nextManager() {
    List<FaultTestNode> managers = cluster.managers();
    return managers.get(turns.getAndIncrement() % managers.size());
  }

  private CommandResult onManager(String... command) {
    return nextManager().host().swarm(command);
  }

  private void repeat(String... command) {
    var _ = answer(String.join(" ", command), () -> onManager(command).ok());
  }

  private static void repeatOn(FaultTestNode machine, String... command) {
    var _ = answer(String.join(" ", command), () -> machine.host().swarm(command).ok());
  }

  private static <T> T answer(String what, Callable<T> question) {
    List<T> answers = new ArrayList<>();
    await(what, () -> answers.add(question.call()));
    return answers.getFirst();
  }

  private static void await(String what, Callable<Boolean> condition) {
    Poller.await(what, LIMIT, condition);
  }
}
