package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.sim.SimCsiHost.Bind;
import dev.swarm.v1.DriverCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A simulated swarm with CSI plugins, whose first three hosts are managers. */
abstract class ClusterVolumeScenario extends SimRemedyScenario {
  static final String MOUNT = "--mount=type=cluster,target=/data,source=";

  /** The leader's calls so far. */
  final List<DriverCall> calls = new ArrayList<>();

  final void withPlugins(Runnable scenario) {
    withPlugins("", scenario);
  }

  final void withPlugins(String flags, Runnable scenario) {
    Simulation swarm =
        cluster("--managers=3 --workers=5 --manager-machines --cluster-volumes " + flags);
    swarm.disks().onCall = calls::add;
    simulate(swarm, scenario);
  }

  /** Starts the service {@code db} with the volume {@code pg} on a worker, and returns its host. */
  final SimWorkerHost database(String volumeFlags, String serviceFlags) {
    run(
        """
        swarm node update --label-add=zone=b host-0
        swarm node update --label-add=zone=b host-1
        swarm node update --label-add=zone=b host-2
        swarm volume create %s pg
        sleep 5s
        swarm service create --name=db --constraint=node.labels.zone!=b %spg %s db:0 serve
        """
            .formatted(volumeFlags, MOUNT, serviceFlags));
    return hostOf("db");
  }

  /** Creates the volume {@code pg} on a disk that another swarm uses, and returns its machines. */
  final Set<String> diskOfOtherSwarm() {
    run("swarm volume create --driver=disks pg\nidle");
    Set<String> machines = simulation.disks().named("pg").orElseThrow().attachedTo;
    machines.add(SimDiskService.OTHER_SWARM);
    return machines;
  }

  /** Returns the mounts through which the service's containers can reach their disks. */
  final Stream<Bind> mountsOf(String service) {
    return simulation.hosts().stream()
        .flatMap(host -> host.engine().binds())
        .filter(bind -> bind.staged().filter(staged -> !staged.stale).isPresent())
        .filter(bind -> bind.task().getServiceAnnotations().getName().equals(service));
  }

  final List<SimWorkerHost> hostsOf(String service) {
    return mountsOf(service).map(Bind::host).toList();
  }

  final SimWorkerHost hostOf(String service) {
    assertEquals(1, hostsOf(service).size(), () -> service + " runs on " + hostsOf(service));
    return hostsOf(service).getFirst();
  }

  final SimWorkerHost otherWorker(SimWorkerHost worker) {
    return host(worker.index() == 3 ? 4 : 3);
  }

  /** Starts a fault of the host, and waits until its node is Down. */
  final void lose(SimWorkerHost host, String fault) {
    run("fault " + fault + " " + host);
    assertTrue(await(() -> state().down().contains(host.nodeId())), host + " does not go Down");
  }

  final void awaitOn(SimWorkerHost host, String service) {
    assertTrue(
        await(() -> hostsOf(service).contains(host)), service + " does not start on " + host);
  }

  /** Returns the calls since the last use of this method, such as {@code DETACH host-3}. */
  final List<String> newCalls() {
    List<String> made =
        calls.stream()
            .map(call -> (call.getKind() + " " + call.getDriverNodeId()).strip())
            .toList();
    calls.clear();
    return made;
  }
}
