package dev.swarm.core.operation.proxy;

import dev.swarm.core.model.Config;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.DefaultImage;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.ProxyDrain;
import dev.swarm.core.network.route.DirectNetworks;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.FileTarget;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;

/** Writes the spec of the proxy's service, and keeps an operator's other changes to it. */
final class ProxyServiceSpec {
  private static final List<String> PLAIN_COMMAND =
      List.of("caddy", "run", "--config", CaddyConfig.FILE);

  /** Applies to every stop but a {@linkplain ProxyDrain drain}. */
  private static final Duration STOP_GRACE = Duration.ofSeconds(30);

  private static final int OWNER_READS = 0400;

  private ProxyServiceSpec() {}

  static ServiceSpec of(Snapshot state, SortedMap<String, List<Backend>> served, Config config) {
    String image = DefaultImage.CADDY.resolve(ProxyCatalog.plan(state).getSettings().getImage());
    ServiceSpec.Builder spec =
        ProxyCatalog.service(state)
            .map(Service::spec)
            .orElseGet(ProxyServiceSpec::initialSpec)
            .toBuilder();
    ContainerSpec.Builder container =
        spec.getTaskBuilder().clearNetworks().getContainerBuilder().clearConfigs().clearSecrets();
    List<String> command = container.getCommandList();
    if (command.equals(PLAIN_COMMAND) || command.contains(ProxyDrain.SCRIPT_NAME)) {
      container.clearCommand().addAllCommand(CaddyShutdown.COMMAND);
    }
    spec.getAnnotationsBuilder().putLabels(DirectNetworks.LABEL, "");
    if (container.getDnsConfig().getOptionsCount() == 0) {
      // All requests wait while Caddy looks up a service's tasks.
      container.getDnsConfigBuilder().addOptions("timeout:1").addOptions("attempts:1");
    }
    // An update may have pinned the image to a digest.
    if (!container.getImage().startsWith(image + "@")) {
      container.setImage(image);
    }
    container
        .addConfigsBuilder()
        .setConfigId(config.id())
        .setConfigName(config.name())
        .setFile(file(CaddyConfig.FILE));
    for (String domain : served.keySet()) {
      Secret secret =
          ProxyCatalog.certificate(state, ProxyCatalog.domain(state, domain)).orElseThrow();
      container
          .addSecretsBuilder()
          .setSecretId(secret.id())
          .setSecretName(secret.name())
          .setFile(file(CaddyConfig.certificateFile(domain)));
    }
    served.values().stream()
        .flatMap(List::stream)
        .flatMap(Backend::networks)
        .map(Network::id)
        .distinct()
        .sorted()
        .forEach(network -> spec.getTaskBuilder().addNetworksBuilder().setTarget(network));
    ProxyPlacement.constrain(spec, state, served);
    return spec.build();
  }

  private static FileTarget.Builder file(String name) {
    return FileTarget.newBuilder().setName(name).setUid("0").setGid("0").setMode(OWNER_READS);
  }

  private static ServiceSpec initialSpec() {
    ServiceSpec.Builder spec =
        ServiceSpec.newBuilder().setAnnotations(ProxyCatalog.annotations(ProxyCatalog.SERVICE, ""));

    spec.getGlobalBuilder();
    // Each old task serves until its replacement is healthy, so all nodes can change at once.
    spec.getUpdateBuilder()
        .setOrder(UpdateConfig.UpdateOrder.START_FIRST)
        .setFailureAction(UpdateConfig.FailureAction.CONTINUE);
    for (int port : List.of(80, 443)) {
      spec.getEndpointBuilder().addPortsBuilder().setPublishedPort(port).setTargetPort(port);
    }
    spec.getTaskBuilder()
        .getContainerBuilder()
        .addAllCommand(PLAIN_COMMAND)
        .addCapabilityDrop("ALL")
        .addCapabilityAdd("CAP_NET_BIND_SERVICE")
        .putSysctls("net.ipv4.ip_forward", "0")
        // Without the daemon, a connection for each request would otherwise use up the local ports.
        .putSysctls("net.ipv4.tcp_tw_reuse", "1")
        .setStopGracePeriod(Durations.toWire(STOP_GRACE))
        .getHealthcheckBuilder()
        .addAllTest(
            List.of(
                "CMD",
                "wget",
                "-q",
                "-Y",
                "off",
                "-O",
                "/dev/null",
                "http://" + CaddyConfig.HEALTH_ADDRESS))
        .setInterval(Durations.toWire(Duration.ofSeconds(3)))
        .setRetries(10);
    return spec.build();
  }
}
