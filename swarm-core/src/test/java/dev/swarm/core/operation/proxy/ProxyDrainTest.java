package dev.swarm.core.operation.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.network.NetworkControl;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.DefaultImage;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.network.route.DirectNetworks;
import dev.swarm.core.network.view.NetworkStates;
import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoppingTasks;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.ProxySettings;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.RemoveNetworkRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProxyDrainTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId node = cluster.makeNativeNode(cluster.node("a", 4, spec -> spec));

  ProxyDrainTest() {
    cluster.historyLimit(1);
    setNodeLevel(FeatureLevel.known());
    NetworkSpec.Builder ingress = NetworkSpec.newBuilder().setIngress(true);
    ingress.getAnnotationsBuilder().setName("ingress");
    cluster.network(ingress.build());
    enable();
    serve("shop", "10.70.0.0/24");
    cluster.run();
  }

  private void setNodeLevel(int level) {
    Node old = cluster.node(node);
    cluster.apply(
        new Change.PutNode(
            old.withDescription(old.description().toBuilder().setFeatureLevel(level).build())));
  }

  private void enable() {
    cluster.accept(
        ProxyControl.enable(
            ProxySettings.getDefaultInstance(),
            AcmeAccount.newBuilder().setThumbprint("print").build()));
    settle();
  }

  /** Simulates an agent whose proxies always have an open connection. */
  private void settle() {
    for (int round = 0; round < 8; round++) {
      cluster.accept(ProxyDeployment.update());
      cluster.settle();
      for (Task task : cluster.tasks()) {
        if (task.occupiesNode()
            && task.state() != task.desired()
            && !draining().contains(task.id())) {
          cluster.report(task.id(), task.isRunnable() ? task.desired() : TaskState.SHUTDOWN);
        }
      }
    }
  }

  private List<TaskId> draining() {
    return cluster.tasks().stream().filter(StoppingTasks::mayKeepDraining).map(Task::id).toList();
  }

  private static ServiceSpec site(String name, int replicas) {
    return ServiceSpecFixtures.label(
        ServiceSpecFixtures.network(ServiceSpecFixtures.replicated(name, replicas), name),
        DomainRoute.LABEL,
        name + ".example.com:80");
  }

  private void serve(String name, String subnet) {
    NetworkSpec.Builder network = NetworkSpec.newBuilder();
    network.getAnnotationsBuilder().setName(name);
    if (!subnet.isEmpty()) {
      network.getIpamBuilder().addConfigsBuilder().setSubnet(subnet);
    }
    cluster.network(network.build());
    submit(site(name, 1));
    renew(name);
  }

  /** The fixture's method would stop the draining tasks. */
  private void submit(ServiceSpec spec) {
    cluster
        .snapshot()
        .serviceNamed(spec.getAnnotations().getName())
        .ifPresentOrElse(
            old ->
                cluster.accept(
                    ServiceControl.update(ClusterFixture.updateOf(old).setSpec(spec).build())),
            () ->
                cluster.accept(
                    ServiceControl.create(
                        CreateServiceRequest.newBuilder().setSpec(spec).build())));
  }

  private void renew(String name) {
    Instant now = cluster.now();
    cluster.apply(
        ProxyCatalog.put(
            ProxyCatalog.domain(cluster.snapshot(), name + ".example.com").toBuilder()
                .setOrdering(true)));
    cluster.accept(
        CertificateOrders.issued(
            name + ".example.com",
            ProxyCatalog.plan(cluster.snapshot()).getSettings().getAcmeDirectory(),
            new SiteCertificate(new byte[] {1}, "leaf", now, now.plus(Duration.ofDays(90)))));
    settle();
  }

  private void remove(String name) {
    cluster.apply(new Change.RemoveService(service(name).id()));
    settle();
    cluster.accept(NetworkControl.remove(RemoveNetworkRequest.newBuilder().setName(name).build()));
    settle();
  }

  private Service service(String name) {
    return cluster.snapshot().serviceNamed(name).orElseThrow();
  }

  private void editProxy(Consumer<ServiceSpec.Builder> edit) {
    ServiceSpec.Builder spec = service("swarm-proxy").spec().toBuilder();
    edit.accept(spec);
    submit(spec.build());
    settle();
  }

  private boolean isRolledOut(String name) {
    List<Task> tasks = cluster.liveTasks(service(name).id());
    return !tasks.isEmpty()
        && tasks.stream()
            .allMatch(task ->
                task.state() == TaskState.RUNNING && service(name).template().isCurrent(task));
  }

  @Test
  void burstOfRolloutsEndsTheTasksThatServedMostBriefly() {
    TaskId first = cluster.only(cluster.liveTasks(service("swarm-proxy").id())).id();
    cluster.advanceTime(Duration.ofDays(1));
    for (int rollouts = 1; rollouts <= DrainLimits.PER_NODE_MAX + 4; rollouts++) {
      List<TaskId> before = draining();
      renew("shop");
      assertTrue(isRolledOut("swarm-proxy"));
      assertTrue(draining().containsAll(before), "the newest may still exit by itself");
      cluster.advanceTime(DrainLimits.COUNTS_AFTER.multipliedBy(rollouts));
      settle();
      assertEquals(Math.min(rollouts, DrainLimits.PER_NODE_MAX), draining().size());
      assertTrue(draining().contains(first));
    }
    assertEquals(1, cluster.snapshot().secrets().size());
    assertFalse(service("swarm-proxy").isUpdating());
  }

  @Test
  void drainingTaskIsAProblemOnlyAfterItsHour() {
    renew("shop");
    String task = draining().getFirst().value();
    cluster.advanceTime(Duration.ofMinutes(59));
    assertFalse(Diagnoses.of(cluster).problems().toString().contains("swarm-proxy"));
    cluster.advanceTime(Duration.ofMinutes(2));
    assertTrue(Diagnoses.of(cluster).problems().toString().contains(task));
  }

  @Test
  void removedNetworksSubnetIsFreeWhileATaskDrains() {
    remove("shop");
    TaskId old = draining().getFirst();
    serve("shop", "10.70.0.0/24");
    assertTrue(isRolledOut("shop") && isRolledOut("swarm-proxy"));
    assertTrue(draining().contains(old));
  }

  @Test
  void olderNodeKeepsARemovedNetworkUntilItsTaskStops() {
    setNodeLevel(9);
    remove("shop");
    serve("shop", "10.70.0.0/24");
    assertFalse(isRolledOut("shop"));
    cluster.run();
    assertTrue(isRolledOut("shop"));
  }

  @Test
  void poolsLastSubnetIsFreeWhileATaskDrains() {
    Cluster old = cluster.snapshot().cluster().orElseThrow();
    cluster.apply(
        new Change.PutCluster(
            old.withObject(
                old.object().toBuilder().addDefaultAddressPool("10.70.0.0/24").build())));
    remove("shop");
    serve("blog", "");
    assertTrue(isRolledOut("blog"));
  }

  @Test
  void drainingTasksGiveUpTheAddressesOfAFullNetwork() {
    serve("small", "10.71.0.0/28");
    renew("shop");
    renew("shop");
    assertEquals(3, draining().size());
    submit(site("small", 9));
    settle();
    assertTrue(isRolledOut("small"));
    assertEquals(1, draining().size(), "the oldest task is not in that network");
  }

  @Test
  void drainingTaskReservesNoResources() {
    editProxy(spec ->
        spec.getTaskBuilder()
            .getResourcesBuilder()
            .getReservationsBuilder()
            .setNanoCpus(2_000_000_000L));
    renew("shop");
    renew("shop");
    assertTrue(isRolledOut("swarm-proxy"));
    assertEquals(3, draining().size());
  }

  @Test
  void taskWithHostPortsDoesNotDrain() {
    editProxy(spec -> {
      spec.getUpdateBuilder().clearOrder();
      spec.getEndpointBuilder()
          .getPortsBuilderList()
          .forEach(port -> port.setPublishMode(PortConfig.PublishMode.HOST));
    });
    assertTrue(isRolledOut("swarm-proxy"));
    renew("shop");
    assertTrue(isRolledOut("swarm-proxy"));
  }

  @Test
  void slowRolloutDoesNotPreventANetworksRemoval() {
    cluster.apply(new Change.RemoveService(service("shop").id()));
    cluster.accept(ProxyDeployment.update());
    cluster.settle();
    assertFalse(isRolledOut("swarm-proxy"));
    cluster.accept(
        NetworkControl.remove(RemoveNetworkRequest.newBuilder().setName("shop").build()));
    serve("shop", "10.70.0.0/24");
    assertTrue(isRolledOut("shop") && isRolledOut("swarm-proxy"));
  }

  @Test
  void drainingTaskKeepsItsEndpointsOnlyThroughABriefOutage() {
    renew("shop");
    TaskId old = draining().getFirst();
    cluster.state(node, Node.State.DOWN);
    cluster.accept(ProxyDeployment.update());
    assertTrue(hasEndpoint(old));
    cluster.advanceTime(Duration.ofMinutes(1));
    cluster.accept(ProxyDeployment.update());
    assertFalse(hasEndpoint(old));
  }

  private boolean hasEndpoint(TaskId task) {
    return NetworkStates.of(cluster.snapshot()).networks().stream()
        .anyMatch(network -> network.endpoints().contains(task));
  }

  @Test
  void drainedNodeIsEmptied() {
    renew("shop");
    cluster.availability(node, NodeSpec.Availability.DRAIN);
    settle();
    assertFalse(cluster.tasks().stream().anyMatch(Task::occupiesNode));
  }

  @Test
  void disablingEndsTheDrainingTasks() {
    renew("shop");
    cluster.accept(ProxyControl.disable());
    enable();
    assertTrue(isRolledOut("swarm-proxy"));
    assertEquals(List.of(), draining());
  }

  @Test
  void upgradeChangesOnlyTheCommandAndImageOfAStoredService() {
    ServiceSpec.Builder old = service("swarm-proxy").spec().toBuilder();
    var stored = old.getTaskBuilder().getContainerBuilder();
    stored
        .setImage("caddy:2.11.2")
        .clearCommand()
        .addAllCommand(List.of("caddy", "run", "--config", "/etc/caddy/swarm.json"))
        .addEnv("GOGC=50")
        .getStopGracePeriodBuilder()
        .setSeconds(7);
    submit(old.build());

    settle();

    assertEquals(
        stored
            .clearConfigs()
            .clearCommand()
            .addAllCommand(CaddyShutdown.COMMAND)
            .setImage(DefaultImage.CADDY.reference())
            .build(),
        service("swarm-proxy").spec().getTask().getContainer().toBuilder().clearConfigs().build());
  }

  @Test
  void nodeStaysOnTheNetworksOfACrashedProxyUntilItNeedsNoReplacement() {
    submit(site("shop", 0));
    cluster.run();
    List<Attachment> before = cluster.node(node).networks();
    assertEquals(2, before.size());

    cluster.report(runningProxy().id(), TaskState.FAILED);
    cluster.settle();
    assertEquals(before, cluster.node(node).networks());

    cluster.apply(new Change.RemoveService(service("swarm-proxy").id()));
    cluster.run();
    assertEquals(1, cluster.node(node).networks().size());
  }

  @Test
  void upgradeAllowsDirectNetworksFromTheNextTaskOn() {
    ServiceSpec.Builder old = service("swarm-proxy").spec().toBuilder();
    old.getAnnotationsBuilder().removeLabels(DirectNetworks.LABEL);
    old.getTaskBuilder().setForceUpdate(1);
    submit(old.build());
    cluster.run();
    Task before = runningProxy();
    assertFalse(before.template().service().containsLabels(DirectNetworks.LABEL));

    settle();
    assertEquals(before.id(), runningProxy().id());

    renew("shop");
    assertTrue(runningProxy().template().service().containsLabels(DirectNetworks.LABEL));
  }

  private Task runningProxy() {
    return ProxyCatalog.tasks(cluster.snapshot())
        .filter(Task::isRunnable)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void operatorsCommandStays() {
    editProxy(spec -> spec.getTaskBuilder().getContainerBuilder().clearCommand().addCommand("own"));
    assertEquals(
        List.of("own"), service("swarm-proxy").spec().getTask().getContainer().getCommandList());
  }

  @ParameterizedTest
  @EnumSource(names = {"READY", "DOWN"})
  void tasksAreNotReplacedWhileADaemonRestarts(Node.State outcome) {
    NodeId other = cluster.makeNativeNode(cluster.node("b", 4, spec -> spec));
    cluster.run();
    ServiceSpec before = service(ProxyCatalog.SERVICE).spec();
    cluster.state(other, Node.State.DISCONNECTED);
    renew("shop");
    assertEquals(before, service(ProxyCatalog.SERVICE).spec());

    cluster.state(other, outcome);
    settle();
    assertNotEquals(before, service(ProxyCatalog.SERVICE).spec());
  }
}
