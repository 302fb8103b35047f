package dev.swarm.compose.file;

import dev.swarm.compose.yaml.ComposeValues;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.model.spec.PortSyntax;
import dev.swarm.core.model.spec.ServiceNames;
import dev.swarm.core.operation.deploy.StackNamespace;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Converts a Compose service to its spec, in which networks, secrets and configs have no IDs. */
record ComposeServiceConverter(ComposeProject project, StackNamespace stack) {
  /** Docker's predefined networks, which do not support aliases. */
  private static final Set<String> PREDEFINED = Set.of("default", "bridge", "host", "none");

  ServiceSpec spec(String name) {
    Mapping service = project.services().child(name);
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder()
        .setName(stack.scope(name))
        .putAllLabels(stack.labelled(service.child("deploy").map("labels")))
        .putAllLabels(project.optionLabels(name))
        .putAllLabels(ServiceNames.labels(stack.name(), name))
        .putLabels(StackNamespace.IMAGE_LABEL, service.text("image").orElse(""));
    TaskSpec.Builder task = spec.getTaskBuilder();
    if (ComposeProcessSpecConverter.isProcess(service)) {
      task.setGeneric(
          ComposeProcessSpecConverter.process(service)
              .addAllSecrets(new ComposeSecretAndConfigConverter(project, stack).secrets(service)));
    } else {
      task.setContainer(container(service));
      if (!ComposeSidecars.joinsNetwork(service)) {
        task.addAllNetworks(networks(name, service));
      }
    }
    service
        .get("logging")
        .ifPresent(
            logging -> task.setLogDriver(ComposeValues.driver((Mapping) logging, "options", "")));
    spec.getEndpointBuilder().addAllPorts(ports(service));
    ComposeDeployConverter.convert(service, spec);
    ComposeRoutes.convert(service, spec);
    return spec.build();
  }

  private ContainerSpec.Builder container(Mapping service) {
    if (service.text("image").orElse("").isEmpty()) {
      throw service
          .position()
          .error(
              "no image: a swarm does not build images, so specify one with \"image:\""
                  + (service.has("build") ? ", or use 'swarm compose up'" : ""));
    }
    ContainerSpec.Builder container = ComposeContainerSpecConverter.container(service, stack);
    new ComposeMountConverter(project, stack).addMounts(service, container);
    new ComposeSecretAndConfigConverter(project, stack).addReferences(service, container);
    return container;
  }

  private List<NetworkAttachmentConfig> networks(String name, Mapping service) {
    Mapping wanted = service.child("networks");
    Mapping declared = project.tree().child("networks");
    if (wanted.entries().isEmpty()) {
      wanted =
          wanted.with(ComposeObjectConverter.DEFAULT_NETWORK, Mapping.empty(wanted.position()));
    }
    List<NetworkAttachmentConfig> networks = new ArrayList<>();
    for (String inner : wanted.entries().keySet()) {
      if (!inner.equals(ComposeObjectConverter.DEFAULT_NETWORK)
          && !declared.entries().containsKey(inner)) {
        throw wanted
            .keys()
            .getOrDefault(inner, wanted.position())
            .error("undefined network \"" + inner + "\"; declare it under \"networks:\"");
      }
      String target = project.objectName(stack, "networks", inner);
      networks.add(
          NetworkAttachmentConfig.newBuilder()
              .setTarget(target)
              .addAllAliases(wanted.child(inner).texts("aliases"))
              .addAllAliases(PREDEFINED.contains(target) ? List.of() : List.of(name))
              .putAllDriverAttachmentOpts(wanted.child(inner).map("driver_opts"))
              .build());
    }
    networks.sort(Comparator.comparing(NetworkAttachmentConfig::getTarget));
    return networks;
  }

  private static List<PortConfig> ports(Mapping service) {
    return service.items("ports").stream()
        .map(item -> port((Mapping) item))
        .sorted(
            Comparator.comparingInt(PortConfig::getPublishedPort)
                .thenComparingInt(PortConfig::getTargetPort)
                .thenComparing(port -> port.getProtocol().name()))
        .toList();
  }

  static PortConfig port(Mapping given) {
    PortConfig.Builder port = PortConfig.newBuilder();
    ComposeValues.choice(given, "protocol", PortConfig.Protocol.class).ifPresent(port::setProtocol);
    ComposeValues.choice(given, "mode", PortConfig.PublishMode.class)
        .ifPresent(port::setPublishMode);
    ComposeValues.count(given, "target").ifPresent(port::setTargetPort);
    ComposeValues.count(given, "published").ifPresent(port::setPublishedPort);
    given.text("host_ip").map(PortSyntax::address).ifPresent(port::setHostIp);
    return port.build();
  }
}
