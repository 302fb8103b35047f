package dev.swarm.core.loop.adopt;

import static dev.swarm.core.loop.adopt.DockerSwarmFixture.SELF;
import static dev.swarm.core.loop.adopt.DockerSwarmFixture.idOf;
import static dev.swarm.core.loop.adopt.DockerSwarmFixture.rest;
import static dev.swarm.core.stage.ServiceSpecFixtures.attempts;
import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.globalJob;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.meshPort;
import static dev.swarm.core.stage.ServiceSpecFixtures.network;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.restart;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.loop.adopt.AdoptionReport.Restart;
import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.EndpointSpec.ResolutionMode;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Adopts random Docker swarms that are at rest, and runs all controllers on them. */
class DockerImportProperties {
  @Property(tries = 50)
  void controllersChangeNoRunningTaskOrAddressExceptTheManagersOwnTasks(@ForAll int seed) {
    DockerSwarmFixture swarm = new Generator(new Random(seed)).generate();
    DockerState original = swarm.state();

    ClusterFixture adopted = swarm.adopt();

    Snapshot after = adopted.snapshot();
    Set<String> local = new HashSet<>();
    Set<String> known = new HashSet<>();
    for (var before : original.tasks()) {
      known.add(before.getId());
      if (before.getStatus().getState() != TaskState.RUNNING
          || before.getDesiredState() == TaskState.SHUTDOWN) {
        continue;
      }
      if (!before.getNodeId().equals(idOf(SELF))) {
        assertRunsAs(before, adopted.task(new TaskId(before.getId())), after);
      } else if (!before.getServiceId().isEmpty()) {
        local.add(before.getId());
        Task old = DockerImport.convert(original).tasks().find(new TaskId(before.getId())).get();
        assertRunsAs(before, after.tasksIn(old.serviceId(), old.slot()).getLast(), after);
      }
    }
    assertEquals(
        local.size(),
        adopted.tasks().stream().filter(task -> !known.contains(task.id().value())).count());
    AdoptionReport report = swarm.report();
    assertEquals(List.of(), report.blockers());
    assertEquals(
        local, report.restarts().stream().map(Restart::taskId).collect(Collectors.toSet()));

    for (var before : original.nodes()) {
      Node node = adopted.node(new NodeId(before.getId()));
      assertEquals(before.getSpec(), node.spec());
      if (node.isDown()) {
        continue; // the simulated agent stops its remaining tasks, which frees its addresses
      }
      assertEquals(
          before.getAttachmentsList().stream()
              .map(held -> new Attachment(held.getNetwork().getId(), held.getAddressesList()))
              .toList(),
          node.networks());
    }
    for (var before : original.services()) {
      var service = ToWire.service(adopted.service(new ServiceId(before.getId())));
      assertEquals(before.getMeta(), service.getMeta());
      assertEquals(before.getSpec(), service.getSpec());
      assertEquals(before.getPreviousSpec(), service.getPreviousSpec());
      assertEquals(
          Set.copyOf(before.getEndpoint().getPortsList()),
          Set.copyOf(service.getEndpoint().getPortsList()));
      assertEquals(
          before.getEndpoint().getVirtualIpsList().stream()
              .filter(ip -> !ip.getAddr().isEmpty())
              .collect(Collectors.toSet()),
          Set.copyOf(service.getEndpoint().getVirtualIpsList()));
    }
    assertEquals(
        original.cluster().getNetworkBootstrapKeysList(),
        after.cluster().orElseThrow().object().getNetworkBootstrapKeysList());
  }

  @Property(tries = 20)
  void redeployingAndRelabellingChangeNoTaskAndNewAddressesAreFree(@ForAll int seed) {
    ClusterFixture adopted = new Generator(new Random(seed)).generate().adopt();
    List<Task> before = adopted.tasks();

    for (Service service : List.copyOf(adopted.snapshot().services().values())) {
      if (!service.mode().isJob()) { // deploying a job runs it again
        DockerImportTest.submit(adopted, service.id(), service.spec());
        DockerImportTest.submit(adopted, service.id(), label(service.spec(), "deployed", "again"));
      }
    }
    rest(adopted);
    assertEquals(before, adopted.tasks());

    adopted.running(meshPort(network(replicated("new", 5), "front"), 9999));
    for (var addresses : adopted.snapshot().addresses().values()) {
      assertTrue(addresses.taken().stream().allMatch(holders -> holders == 1));
    }
  }

  private static void assertRunsAs(docker.swarmkit.v1.Task before, Task task, Snapshot state) {
    var wire = ToWire.task(task, state.networks()::find);
    assertEquals(TaskState.RUNNING, wire.getStatus().getState());
    assertEquals(before.getDesiredState(), wire.getDesiredState());
    assertEquals(before.getNodeId(), wire.getNodeId());
    assertEquals(before.getSlot(), wire.getSlot());
    assertEquals(
        before.getNetworksList().stream().map(on -> on.getAddressesList()).toList(),
        wire.getNetworksList().stream().map(on -> on.getAddressesList()).toList());
  }

  private static final class Generator {
    private final Random random;
    private final DockerSwarmFixture swarm = new DockerSwarmFixture();
    private final List<String> up = new ArrayList<>(List.of(SELF));
    private final List<String> away = new ArrayList<>();
    private int nextPort = 8000;

    Generator(Random random) {
      this.random = random;
    }

    DockerSwarmFixture generate() {
      swarm.overlay("front");
      swarm.overlay("back");
      swarm.nodeLocal("lan", "macvlan");
      for (int i = random.nextInt(4); i > 0; i--) {
        swarm.worker("w" + i);
        up.add("w" + i);
      }
      if (random.nextBoolean()) {
        swarm.worker("down").getStatusBuilder().setState(NodeStatus.State.DOWN);
        away.add("down");
      }
      if (random.nextBoolean()) {
        swarm.worker("drained").getSpecBuilder().setAvailability(Availability.DRAIN);
        away.add("drained");
      }
      if (up.size() > 1 && random.nextInt(3) == 0) {
        swarm.node(SELF).getSpecBuilder().setAvailability(Availability.PAUSE);
      }
      for (int i = 1 + random.nextInt(6); i > 0; i--) {
        switch (random.nextInt(5)) {
          case 0 -> addGlobal("s" + i);
          case 1 -> addJob("s" + i);
          default -> addReplicated("s" + i);
        }
      }
      if (up.size() > 1) {
        swarm.attach("standalone", up.getLast(), "back");
      }
      return swarm;
    }

    private String anyNode() {
      return up.get(random.nextInt(up.size()));
    }

    private ServiceSpec decorated(ServiceSpec plain) {
      ServiceSpec spec = plain;
      for (String name : List.of("back", "lan", "front")) {
        spec = random.nextInt(3) == 0 ? network(spec, name) : spec;
      }
      if (random.nextInt(4) == 0) {
        spec = with(spec, s -> s.getEndpointBuilder().setMode(ResolutionMode.DNSRR));
      } else {
        for (int i = random.nextInt(4); i > 0; i--) {
          spec = meshPort(spec, random.nextBoolean() ? 0 : nextPort++);
        }
      }
      return random.nextInt(4) == 0 ? volume(spec, "data") : spec;
    }

    private void addReplicated(String name) {
      int replicas = random.nextInt(4);
      int limit = random.nextInt(3);
      ServiceSpec spec = decorated(replicated(name, replicas));
      spec = attempts(restart(spec, RestartCondition.ANY, Duration.ZERO), limit, Duration.ZERO);
      var service = swarm.service(spec);
      int slot = 0;
      for (int i = 0; i < replicas; i++) {
        slot += 1 + random.nextInt(2); // scaling down leaves gaps
        for (int failures = random.nextInt(limit + 1); failures > 0; failures--) {
          swarm.ended(service, slot, anyNode(), TaskState.FAILED);
        }
        if (!away.isEmpty() && random.nextInt(3) == 0) {
          TaskState last = away.getFirst().equals("down") ? TaskState.RUNNING : TaskState.SHUTDOWN;
          swarm.ended(service, slot, away.getFirst(), last);
        }
        if (limit > 0 && random.nextInt(4) == 0) {
          swarm.ended(service, slot, anyNode(), TaskState.FAILED); // Docker has given up
        } else {
          swarm.running(service, slot, anyNode());
        }
      }
      updateHarmlessly(service);
    }

    private void addGlobal(String name) {
      var service = swarm.service(decorated(global(name)));
      up.forEach(node -> swarm.running(service, 0, node));
      away.forEach(node -> swarm.ended(service, 0, node, TaskState.SHUTDOWN));
      updateHarmlessly(service);
    }

    private void addJob(String name) {
      boolean global = random.nextBoolean();
      ServiceSpec spec = global ? globalJob(name) : job(name, up.size(), up.size());
      var service = swarm.service(restart(spec, RestartCondition.ON_FAILURE, Duration.ZERO));
      for (int run = random.nextInt(2); run >= 0; run--) {
        for (int i = 0; i < up.size(); i++) {
          boolean done = run > 0 || random.nextBoolean();
          swarm.task(
              service,
              global ? 0 : i,
              up.get(i),
              TaskState.COMPLETE,
              done ? TaskState.COMPLETE : TaskState.RUNNING);
        }
        if (run > 0) {
          swarm.update(service, service.getSpec());
        }
      }
    }

    /** Applies updates for which Docker keeps the tasks. */
    private void updateHarmlessly(docker.swarmkit.v1.Service.Builder service) {
      for (int i = random.nextInt(3); i > 0; i--) {
        ServiceSpec spec = service.getSpec();
        String text = "v" + random.nextInt(1000);
        swarm.update(
            service,
            switch (random.nextInt(4)) {
              case 0 -> label(spec, "version", text);
              case 1 -> label(spec, "dev.swarm.shm-size", "128m");
              case 2 -> constraint(spec, "node.hostname!=" + text);
              default ->
                  with(
                      spec,
                      s ->
                          s.getTaskBuilder()
                              .getContainerBuilder()
                              .getPullOptionsBuilder()
                              .setRegistryAuth(text));
            });
      }
    }
  }
}
