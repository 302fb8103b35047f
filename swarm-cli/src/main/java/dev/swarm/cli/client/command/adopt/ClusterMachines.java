package dev.swarm.cli.client.command.adopt;

import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.node.SshOptions;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.connection.SshEndpoint;
import dev.swarm.cli.connection.SshTarget;
import dev.swarm.cli.json.ServiceJsonMappings;
import dev.swarm.cli.json.TaskJsonMappings;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.loop.adopt.ClusterFacts;
import dev.swarm.core.loop.adopt.ClusterFacts.Engine;
import dev.swarm.core.loop.adopt.ClusterFacts.Host;
import dev.swarm.core.loop.adopt.ClusterRecord;
import dev.swarm.core.loop.adopt.ClusterRecord.Machine;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The connections of {@code swarm adopt --cluster} to its machines, and the facts that they give. A
 * machine's facts are kept until {@link #refresh}, because gathering them starts several programs.
 */
final class ClusterMachines implements Closeable {
  static final String DOCKER_SOCKET = "/var/run/docker.sock";
  private static final String SWARM_SOCKET = "/var/run/swarm.sock";

  private final CommandContext context;
  private final MachineSession local;
  private final SshOptions ssh;
  private final boolean locks;
  private final Map<String, MachineSession> sessions = new HashMap<>();
  private final Map<String, Host> hosts = new HashMap<>();
  private final Map<String, String> failures = new LinkedHashMap<>();
  private final Map<Endpoint, CommandContext> apis = new HashMap<>();
  private CommandContext manager;

  /**
   * Creates the connections lazily.
   *
   * @param locks whether to keep other runs off each machine
   */
  ClusterMachines(CommandContext context, MachineSession local, SshOptions ssh, boolean locks) {
    this.context = context;
    this.local = local;
    this.ssh = ssh;
    this.locks = locks;
    manager = api(new Endpoint.Unix(Path.of(DOCKER_SOCKET)));
  }

  /** Connects to the machines that are not yet known. A failure goes to {@link #failures}. */
  void connect(ClusterRecord record) {
    for (Machine machine : record.machines()) {
      if (!sessions.containsKey(machine.id()) && !failures.containsKey(machine.id())) {
        try {
          boolean own = machine.id().equals(record.coordinator());
          MachineSession session = own ? local : MachineSession.remote(context, machine, ssh);
          sessions.put(machine.id(), session);
          if (locks && !own) {
            session.lock();
          }
          refresh(machine.id());
        } catch (IOException e) {
          fail(machine.id(), Reason.of(e));
        }
      }
    }
  }

  void refresh(String machineId) {
    MachineSession session = sessions.get(machineId);
    if (session != null && !failures.containsKey(machineId)) {
      try {
        hosts.put(machineId, session.observe());
      } catch (IOException e) {
        fail(machineId, Reason.of(e));
      }
    }
  }

  void refreshAll() {
    sessions.keySet().forEach(this::refresh);
  }

  /** Treats the machine as unreachable from now on. */
  void fail(String machineId, String reason) {
    hosts.remove(machineId);
    failures.put(machineId, reason);
  }

  /** Returns the failures of the machines that the adoption still depends on. */
  List<String> failures(ClusterRecord record, ClusterFacts facts) {
    return record.machines().stream()
        .filter(machine -> !facts.isRemoved(machine))
        .flatMap(machine -> Stream.ofNullable(failures.get(machine.id())))
        .distinct()
        .toList();
  }

  void keepInstallations() throws IOException {
    for (MachineSession session : sessions.values()) {
      session.keep();
    }
  }

  MachineSession session(Machine machine) {
    return Objects.requireNonNull(sessions.get(machine.id()));
  }

  /** Returns the manager that answered last; at first, this machine's Docker Engine. */
  CommandContext manager() {
    return manager;
  }

  /** Returns Docker's API, or the Swarm daemon's, on this machine or on the spare machine. */
  CommandContext api(Machine machine, boolean docker) throws IOException {
    if (machine.isSpare()) {
      SshTarget target = MachineSession.target(machine, ssh);
      String socket = docker ? DOCKER_SOCKET : SWARM_SOCKET;
      return api(new SshEndpoint("ssh", target, socket, Optional.empty(), ssh.identity()));
    }
    return docker ? api(new Endpoint.Unix(Path.of(DOCKER_SOCKET))) : context;
  }

  private CommandContext api(Endpoint endpoint) {
    return apis.computeIfAbsent(
        endpoint, _ -> new CommandContext(new ApiClient(endpoint), context.clientEnvironment()));
  }

  /** Returns the current facts. At any time, the spare machine or this machine is a manager. */
  ClusterFacts facts(ClusterRecord record) {
    for (String id : new LinkedHashSet<>(List.of(record.first().id(), record.coordinator()))) {
      Host host = hosts.get(id);
      if (host != null
          && (host.isConverted()
              || host.engine() == Engine.MEMBER
              || host.engine() == Engine.MANAGER)) {
        try {
          return read(
              api(record.machine(id).orElseThrow(), !host.isConverted()), Optional.of(record));
        } catch (IOException e) {
          // The machine is a worker now, or the managers are electing a leader.
        }
      }
    }
    return new ClusterFacts(Map.copyOf(hosts), List.of(), List.of(), Map.of(), Set.of());
  }

  /** Returns the facts before the first change. */
  ClusterFacts initialFacts() throws IOException {
    return read(manager, Optional.empty());
  }

  private ClusterFacts read(CommandContext from, Optional<ClusterRecord> record)
      throws IOException {
    List<Node> nodes = ApiObjects.nodes(from);
    List<Service> services =
        ServiceJsonMappings.SERVICE.readResponses(
            Service.class, from.api().get(RequestTarget.of("services")));
    Map<String, List<Task>> tasks =
        TaskJsonMappings.TASK
            .readResponses(Task.class, from.api().get(RequestTarget.of("tasks")))
            .stream()
            .filter(ClusterFacts::isCurrent)
            .collect(Collectors.groupingBy(Task::getServiceId));
    Set<String> drained = new HashSet<>();
    boolean adopted =
        record.map(one -> hosts.get(one.first().id())).filter(Host::isConverted).isPresent();
    for (Node node : nodes) {
      Host host = hosts.get(node.getId());
      if (adopted
          && host != null
          && !host.isConverted()
          && node.getSpec().getAvailability() == Availability.DRAIN
          && from.api()
              .get(RequestTarget.of("nodes", node.getId(), "drain"))
              .path("Complete")
              .asBoolean()) {
        drained.add(node.getId());
      }
    }
    manager = from;
    return new ClusterFacts(Map.copyOf(hosts), nodes, services, tasks, drained);
  }

  @Override
  public void close() throws IOException {
    for (CommandContext api : apis.values()) {
      api.api().close();
    }
    for (MachineSession session : sessions.values()) {
      if (!session.equals(local)) {
        session.close();
      }
    }
  }
}
