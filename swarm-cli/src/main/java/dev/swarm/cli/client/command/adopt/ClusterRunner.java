package dev.swarm.cli.client.command.adopt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.cluster.JoinInstructionsPrinter;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.VersionedSpec;
import dev.swarm.cli.client.command.node.NodeUpdateCommand;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.DrainJsonMappings;
import dev.swarm.cli.json.JsonSpecEditor;
import dev.swarm.cli.json.ServiceJsonMappings;
import dev.swarm.cli.json.SwarmBodies;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.loop.adopt.ClusterFacts;
import dev.swarm.core.loop.adopt.ClusterFacts.Host;
import dev.swarm.core.loop.adopt.ClusterPlanner;
import dev.swarm.core.loop.adopt.ClusterRecord;
import dev.swarm.core.loop.adopt.ClusterRecord.Machine;
import dev.swarm.core.loop.adopt.ClusterStep;
import dev.swarm.core.loop.adopt.ServicePins;
import dev.swarm.v1.DrainNodeRequest;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Executes the steps that {@link ClusterPlanner} decides on, and prints the progress. */
final class ClusterRunner {
  /** Managers reject changes during an election, or while the last role change settles. */
  private static final Duration RETRY_TIME = Duration.ofMinutes(1);

  /**
   * How often a wait checks all machines, because any of them can be its cause. For example, Docker
   * sometimes locks a manager of an autolocked swarm some time after its demotion.
   */
  private static final Duration RECHECK_PERIOD = Duration.ofSeconds(10);

  /** A second attempt is needed if the first finds that a daemon is locked. */
  private static final int HOST_ATTEMPTS_MAX = 2;

  private static final String PREVIOUS_SPEC = "PreviousSpec";
  private static final String NO_SPEC = "{}";

  /** Stores a changed record durably. */
  interface Store {
    void write(ClusterRecord record) throws IOException;
  }

  private final CommandContext context;
  private final ClusterMachines machines;
  private final Store store;
  private final DaemonPoller poller;
  private ClusterRecord record;
  private String unlockKey;
  private String lastLine = "";

  /**
   * Creates a runner.
   *
   * @param unlockKey empty if none is known yet
   */
  ClusterRunner(
      CommandContext context,
      ClusterMachines machines,
      Store store,
      ClusterRecord record,
      String unlockKey) {
    this.context = context;
    this.machines = machines;
    this.store = store;
    this.record = record;
    this.unlockKey = unlockKey;
    poller = new DaemonPoller(context, "the adoption");
  }

  /**
   * Returns the record once its stage is complete.
   *
   * @param timeout the longest wait between two changes
   */
  ClusterRecord run(Duration timeout) throws IOException {
    ClusterStep last = new ClusterStep.Done();
    Instant since = poller.now();
    Instant checked = since;
    int attempts = 0;
    while (true) {
      ClusterFacts facts = machines.facts(record);
      ClusterStep step = ClusterPlanner.next(record, facts);
      if (step instanceof ClusterStep.Done) {
        return record;
      } else if (step instanceof ClusterStep.Stop(String reason)) {
        throw new IOException(Printable.of(reason));
      } else if (step instanceof ClusterStep.Wait(String awaited, List<String> machineIds)) {
        if (poller.now().isAfter(since.plus(timeout))) {
          throw new IOException("timed out while waiting for " + Printable.of(awaited));
        }
        show("  waiting for " + awaited);
        poller.pause();
        poller.pause();
        if (poller.now().isAfter(checked.plus(RECHECK_PERIOD))) {
          machines.refreshAll();
          checked = poller.now();
        } else {
          machineIds.forEach(machines::refresh);
        }
        continue;
      }
      attempts = step.equals(last) ? attempts + 1 : 1;
      since = attempts == 1 ? poller.now() : since;
      last = step;
      if (step instanceof ClusterStep.OnHost onHost) {
        change(onHost, facts, attempts);
        since = poller.now();
      } else {
        request(step, attempts, poller.now().isAfter(since.plus(RETRY_TIME)));
      }
    }
  }

  private void change(ClusterStep.OnHost step, ClusterFacts facts, int attempt) throws IOException {
    Machine machine = step.machine();
    String text = step.action().verb() + " " + machine.name();
    if (attempt > HOST_ATTEMPTS_MAX) {
      throw new IOException(Printable.of(text) + " had no effect");
    }
    show(text + " …");
    MachineSession session = machines.session(machine);
    switch (step.action()) {
      case START -> session.run("start", key(machine, facts));
      case CONVERT ->
          session.run(machine.equals(record.first()) ? "manager" : "worker", key(machine, facts));
      case REVERT -> session.run("revert", key(machine, facts));
      case FINISH -> session.run("finish", "");
      case JOIN -> join(machine);
      case LEAVE ->
          machines
              .api(machine, true)
              .api()
              .post(RequestTarget.of("swarm", "leave").with("force", "1"), null);
    }
    if (machine.equals(record.first())) {
      machines.refreshAll(); // the other machines may have changed their roles
    } else {
      machines.refresh(machine.id());
    }
  }

  /** Returns the unlock key if the machine may need it. Workers never get it. */
  private String key(Machine machine, ClusterFacts facts) throws IOException {
    boolean locked = facts.host(machine).filter(Host::locked).isPresent();
    if (!locked && !machine.equals(record.first())) {
      return "";
    }
    if (unlockKey.isEmpty() && !facts.nodes().isEmpty()) {
      unlockKey = AdoptionClient.currentUnlockKey(machines.manager());
    }
    if (unlockKey.isEmpty() && locked) {
      unlockKey = new AdoptionClient(context, "").requireKey();
    }
    return unlockKey;
  }

  /** Uses the API, because the docker CLI would have the token in its command line. */
  private void join(Machine spare) throws IOException {
    CommandContext manager = machines.manager();
    var request =
        new SwarmBodies.Join(
            "0.0.0.0:2377",
            "",
            "",
            JoinInstructionsPrinter.managers(manager),
            manager.swarmView().joinTokens().manager(),
            "drain");
    machines.api(spare, true).post(RequestTarget.of("swarm", "join"), request);
  }

  /** Sends a step to a manager. After a failure, the next facts show whether it took effect. */
  private void request(ClusterStep step, int attempt, boolean isLast) throws IOException {
    if (attempt > 1) {
      poller.pause();
    }
    try {
      if (step instanceof ClusterStep.OnNode onNode) {
        show(onNode.action().verb() + " " + onNode.name() + " …");
        update(onNode);
      } else if (step instanceof ClusterStep.Label label) {
        show(
            label.labels().isEmpty() ? "Removing the temporary labels …" : "Labelling the nodes …");
        label(label);
      } else if (step instanceof ClusterStep.Constrain constrain) {
        show(
            (constrain.temporary() ? "Protecting" : "Restoring")
                + " service "
                + constrain.name()
                + " …");
        constrain(constrain);
      }
    } catch (IOException e) {
      if (isLast) {
        throw e;
      }
      return;
    }
    if (isLast) {
      throw new IOException("the manager accepts the last step, but it has no effect");
    }
  }

  private void update(ClusterStep.OnNode step) throws IOException {
    String id = step.nodeId();
    ApiClient api = machines.manager().api();
    switch (step.action()) {
      case DEMOTE -> update(id, spec -> spec.setDesiredRole(NodeRole.WORKER));
      case PROMOTE -> update(id, spec -> spec.setDesiredRole(NodeRole.MANAGER));
      case ACTIVATE -> update(id, spec -> spec.setAvailability(Availability.ACTIVE));
      case REMOVE -> api.delete(RequestTarget.of("nodes", id).with("force", "1"));
      case DRAIN -> {
        // Tasks that are tied to the node, or fit nowhere else, return when it is active again.
        var request =
            DrainNodeRequest.newBuilder().setStopPinned(true).setAllowPending(true).build();
        api.post(RequestTarget.of("nodes", id, "drain"), DrainJsonMappings.REQUEST.write(request));
      }
    }
  }

  private void update(String nodeId, JsonSpecEditor.Edit<NodeSpec.Builder> edit)
      throws IOException {
    CommandContext manager = machines.manager();
    NodeUpdateCommand.change(manager, nodeId, manager.node(nodeId), edit);
  }

  private void label(ClusterStep.Label step) throws IOException {
    update(
        step.nodeId(),
        spec -> {
          Annotations.Builder labels = spec.getAnnotationsBuilder();
          List.copyOf(labels.getLabelsMap().keySet()).stream()
              .filter(key -> key.startsWith(ServicePins.LABEL_PREFIX))
              .forEach(labels::removeLabels);
          labels.putAllLabels(step.labels());
        });
  }

  /** Changes nothing else in the spec, not even the order of a list, so that no task restarts. */
  private void constrain(ClusterStep.Constrain step) throws IOException {
    CommandContext manager = machines.manager();
    JsonNode stored = manager.service(step.serviceId());
    if (step.temporary()) {
      JsonNode previous = stored.path(PREVIOUS_SPEC);
      ClusterRecord changed =
          record
              .withConstraints(step.serviceId(), step.from())
              .withPreviousSpec(
                  step.serviceId(), previous.isObject() ? Json.text(previous) : NO_SPEC);
      store.write(changed);
      record = changed;
    }
    VersionedSpec service = VersionedSpec.of(stored);
    JsonNode edited =
        JsonSpecEditor.edit(
            ServiceJsonMappings.SERVICE_SPEC,
            service.spec(),
            ServiceSpec.newBuilder(),
            spec -> {
              if (!spec.getTask().getPlacement().getConstraintsList().equals(step.from())) {
                throw new IOException("another client keeps changing service " + step.name());
              }
              spec.getTaskBuilder()
                  .getPlacementBuilder()
                  .clearConstraints()
                  .addAllConstraints(step.to());
            });
    RequestTarget target = service.updateTarget("services");
    String original = record.previousSpecs().get(step.serviceId());
    if (!step.temporary() && original != null) {
      // Docker's managers ignore both.
      if (!original.equals(NO_SPEC)) {
        ((ObjectNode) edited).set(PREVIOUS_SPEC, Json.parse(original));
      }
      target = target.with("adopted", "1");
    }
    manager.api().post(target, edited);
  }

  private void show(String line) {
    if (!line.equals(lastLine)) {
      lastLine = line;
      context.line(Printable.of(line));
    }
  }
}
