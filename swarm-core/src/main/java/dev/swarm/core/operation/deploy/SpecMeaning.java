package dev.swarm.core.operation.deploy;

import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.model.spec.Defaults;
import dev.swarm.core.model.spec.HostAddresses;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.HealthConfig;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.Placement;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.Privileges;
import docker.swarmkit.v1.RestartPolicy;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateConfig;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Compares service specs by their meaning. Managers compare specs exactly, so a list that another
 * client sorted differently, or a default that it filled in, would replace every task.
 */
record SpecMeaning(UnaryOperator<String> networkNames) {
  /** Returns {@code wanted}, with those parts of {@code stored} that mean the same. */
  ServiceSpec inStoredForm(ServiceSpec wanted, ServiceSpec stored) {
    ServiceSpec next = canonical(wanted);
    ServiceSpec old = canonical(stored);
    if (next.equals(old)) {
      return stored;
    }
    ServiceSpec.Builder spec = wanted.toBuilder();
    if (next.getTask().toBuilder()
        .setPlacement(old.getTask().getPlacement())
        .build()
        .equals(old.getTask())) {
      spec.setTask(stored.getTask());
      // An added empty placement would count as a new version of the task spec.
      if (!wanted.getTask().getPlacement().equals(stored.getTask().getPlacement())) {
        spec.getTaskBuilder().setPlacement(wanted.getTask().getPlacement());
      }
    }
    if (next.getEndpoint().equals(old.getEndpoint()) && stored.hasEndpoint()) {
      spec.setEndpoint(stored.getEndpoint());
    }
    return spec.build();
  }

  boolean isSame(ServiceSpec left, ServiceSpec right) {
    return canonical(left).equals(canonical(right));
  }

  /** Sorts the lists whose order has no effect, and fills in every default. */
  private ServiceSpec canonical(ServiceSpec given) {
    ServiceSpec.Builder spec = given.toBuilder();
    if (given.getModeCase() == ServiceSpec.ModeCase.MODE_NOT_SET) {
      spec.getReplicatedBuilder().setReplicas(Defaults.REPLICAS);
    }
    spec.setUpdate(update(given.hasUpdate(), given.getUpdate()));
    spec.setRollback(update(given.hasRollback(), given.getRollback()));
    spec.getEndpointBuilder()
        .clearPorts()
        .addAllPorts(
            sorted(
                given.getEndpoint().getPortsList().stream().map(SpecMeaning::port),
                port ->
                    port.getPublishedPort()
                        + " "
                        + port.getTargetPort()
                        + port.getProtocol()
                        + port.getPublishMode()
                        + port.getHostIp()));
    TaskSpec task = given.getTask();
    List<NetworkAttachmentConfig> networks =
        task.getNetworksCount() > 0 ? task.getNetworksList() : given.getNetworksList();
    spec.clearNetworks()
        .getTaskBuilder()
        .clearNetworks()
        .addAllNetworks(
            sorted(networks.stream().map(this::network), NetworkAttachmentConfig::getTarget));
    task(task, spec.getTaskBuilder());
    if (task.hasContainer()) {
      container(task.getContainer(), spec.getTaskBuilder().getContainerBuilder());
    }
    return spec.build();
  }

  private static UpdateConfig.Builder update(boolean present, UpdateConfig config) {
    return config.toBuilder()
        .setParallelism(present ? config.getParallelism() : Defaults.UPDATE_PARALLELISM)
        .setDelay(config.getDelay())
        .setMonitor(config.getMonitor());
  }

  private static PortConfig port(PortConfig port) {
    return HostAddresses.on(port, port.getHostIp()).toBuilder()
        .clearName()
        .setTargetPort(port.getTargetPort() == 0 ? port.getPublishedPort() : port.getTargetPort())
        .build();
  }

  private NetworkAttachmentConfig network(NetworkAttachmentConfig network) {
    return network.toBuilder()
        .setTarget(networkNames.apply(network.getTarget()))
        .clearAliases()
        .addAllAliases(sorted(network.getAliasesList()))
        .build();
  }

  private static void task(TaskSpec given, TaskSpec.Builder task) {
    task.setLogDriver(given.getLogDriver());
    task.getResourcesBuilder()
        .setLimits(given.getResources().getLimits())
        .setReservations(given.getResources().getReservations());
    task.getRestartBuilder()
        .setWindow(given.getRestart().getWindow())
        .setCondition(
            given.hasRestart()
                ? given.getRestart().getCondition()
                : RestartPolicy.RestartCondition.ANY);
    Placement placement = given.getPlacement();
    task.getPlacementBuilder()
        .clearConstraints()
        .addAllConstraints(sorted(placement.getConstraintsList()))
        .clearPlatforms()
        .addAllPlatforms(
            sorted(
                placement.getPlatformsList().stream(),
                each -> each.getOs() + "/" + each.getArchitecture()));
  }

  private static void container(ContainerSpec given, ContainerSpec.Builder container) {
    Map<String, String> variables = new TreeMap<>();
    given.getEnvList().forEach(entry -> variables.put(TextSplitter.pair(entry).key(), entry));
    container
        .setImage(ImageReference.normalized(given.getImage()))
        .clearPullOptions()
        .setDnsConfig(given.getDnsConfig());
    container.clearEnv().addAllEnv(variables.values());
    container.clearGroups().addAllGroups(sorted(given.getGroupsList()));
    container.clearCapabilityAdd().addAllCapabilityAdd(sorted(given.getCapabilityAddList()));
    container.clearCapabilityDrop().addAllCapabilityDrop(sorted(given.getCapabilityDropList()));
    // An entry is "ADDRESS NAME". The addresses of one name keep their order.
    container
        .clearHosts()
        .addAllHosts(
            sorted(
                given.getHostsList().stream(), entry -> entry.substring(entry.indexOf(' ') + 1)));
    container
        .clearUlimits()
        .addAllUlimits(sorted(given.getUlimitsList().stream(), ContainerSpec.Ulimit::getName));
    container
        .clearMounts()
        .addAllMounts(
            sorted(given.getMountsList().stream().map(SpecMeaning::mount), Mount::getTarget));
    container
        .clearSecrets()
        .addAllSecrets(sorted(given.getSecretsList().stream(), each -> each.getFile().getName()));
    container
        .clearConfigs()
        .addAllConfigs(sorted(given.getConfigsList().stream(), each -> each.getFile().getName()));
    Privileges privileges = given.getPrivileges();
    container
        .getPrivilegesBuilder()
        .setSelinuxContext(privileges.getSelinuxContext())
        .setSeccomp(privileges.getSeccomp())
        .setApparmor(privileges.getApparmor());
    HealthConfig health = given.getHealthcheck();
    container
        .getHealthcheckBuilder()
        .setInterval(health.getInterval())
        .setTimeout(health.getTimeout())
        .setStartPeriod(health.getStartPeriod())
        .setStartInterval(health.getStartInterval());
  }

  private static Mount mount(Mount given) {
    Mount.Builder mount =
        given.toBuilder()
            .setBindOptions(given.getBindOptions())
            .setTmpfsOptions(given.getTmpfsOptions())
            .setImageOptions(given.getImageOptions());
    mount.getVolumeOptionsBuilder().setDriverConfig(given.getVolumeOptions().getDriverConfig());
    return mount.build();
  }

  private static List<String> sorted(List<String> texts) {
    return texts.stream().sorted().toList();
  }

  private static <T> List<T> sorted(Stream<T> items, Function<T, String> key) {
    return items.sorted(Comparator.comparing(key)).toList();
  }
}
