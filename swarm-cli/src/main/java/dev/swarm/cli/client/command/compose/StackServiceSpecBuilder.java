package dev.swarm.cli.client.command.compose;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.compose.YamlValue.Mapping;
import dev.swarm.cli.client.command.spec.JsonFieldEditor;
import dev.swarm.cli.client.command.spec.ObjectIdResolver;
import dev.swarm.cli.client.command.spec.PublishedPortParser;
import dev.swarm.cli.http.Json;
import dev.swarm.core.deploy.StackNamespace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Builds the Engine API's ServiceSpecs for the services of a stack. */
public final class StackServiceSpecBuilder {
  /** Docker's predefined networks, which do not support aliases. */
  private static final Set<String> PREDEFINED = Set.of("default", "bridge", "host", "none");

  private final ComposeProject composeProject;
  private final StackNamespace stackNamespace;

  public StackServiceSpecBuilder(ComposeProject composeProject, StackNamespace stackNamespace) {
    this.composeProject = composeProject;
    this.stackNamespace = stackNamespace;
  }

  /**
   * Validates the services without contacting the cluster.
   *
   * @throws ComposeError for an invalid service, such as one without an image or with an undeclared
   *     network
   */
  public void check() {
    for (String name : composeProject.serviceNames()) {
      Mapping service = composeProject.services().child(name);
      if (ComposeProcessSpecConverter.isProcess(service)) {
        ComposeProcessSpecConverter.check(service);
        ComposeDeployConverter.mode(service);
        continue;
      }
      if (service.text("image").orElse("").isEmpty()) {
        throw service
            .place()
            .error("no image: a swarm does not build images, so specify one with \"image:\"");
      }
      networks(name, service);
      new ComposeSecretAndConfigConverter(composeProject, stackNamespace).check(service);
      new ComposeMountConverter(composeProject, stackNamespace).mounts(service);
      ComposeDeployConverter.mode(service);
    }
  }

  /**
   * Returns the specs by their service names in the Compose file.
   *
   * @param objectIdResolver looks up the IDs of secrets and configs
   */
  public Map<String, ObjectNode> specs(ObjectIdResolver objectIdResolver) throws IOException {
    Map<String, ObjectNode> specs = new LinkedHashMap<>();
    for (String name : composeProject.serviceNames()) {
      specs.put(name, spec(name, composeProject.services().child(name), objectIdResolver));
    }
    return specs;
  }

  private ObjectNode spec(String name, Mapping service, ObjectIdResolver objectIdResolver)
      throws IOException {
    Mapping deploy = service.child("deploy");
    ObjectNode spec = Json.object().put("Name", stackNamespace.scope(name));
    stackNamespace.label(spec, deploy.map("labels"));
    JsonFieldEditor.setMap(spec, "Labels", composeProject.optionLabels(name));
    JsonFieldEditor.child(spec, "Labels")
        .put(StackNamespace.IMAGE_LABEL, service.text("image").orElse(""));
    ObjectNode task = spec.putObject("TaskTemplate");
    boolean process = ComposeProcessSpecConverter.isProcess(service);
    if (process) {
      task.put("Runtime", ComposeProcessSpecConverter.RUNTIME);
      task.set("ProcessSpec", ComposeProcessSpecConverter.process(service));
    } else {
      task.set("ContainerSpec", container(service, objectIdResolver));
    }
    task.set("Resources", ComposeDeployConverter.resources(deploy.child("resources")));
    ComposeDeployConverter.restartPolicy(service).ifPresent(p -> task.set("RestartPolicy", p));
    task.set("Placement", ComposeDeployConverter.placement(deploy.child("placement")));
    JsonFieldEditor.setItems(task, "Networks", process ? List.of() : networks(name, service));
    service.get("logging").ifPresent(logging -> logging(task, (Mapping) logging));
    task.put("ForceUpdate", 0);
    spec.set("Mode", ComposeDeployConverter.mode(service));
    deploy
        .get("update_config")
        .ifPresent(c -> spec.set("UpdateConfig", ComposeDeployConverter.update((Mapping) c)));
    deploy
        .get("rollback_config")
        .ifPresent(c -> spec.set("RollbackConfig", ComposeDeployConverter.update((Mapping) c)));
    spec.set("EndpointSpec", endpoint(service, deploy));
    return spec;
  }

  private ObjectNode container(Mapping service, ObjectIdResolver objectIdResolver)
      throws IOException {
    ObjectNode container = ComposeContainerSpecConverter.container(service, stackNamespace);
    JsonFieldEditor.setItems(
        container,
        "Mounts",
        new ComposeMountConverter(composeProject, stackNamespace).mounts(service));
    new ComposeSecretAndConfigConverter(composeProject, stackNamespace)
        .attach(service, container, objectIdResolver);
    return container;
  }

  private static void logging(ObjectNode task, Mapping logging) {
    ObjectNode driver = task.putObject("LogDriver");
    JsonFieldEditor.setText(driver, "Name", logging.text("driver").orElse(""));
    JsonFieldEditor.setMap(driver, "Options", logging.map("options"));
  }

  private List<ObjectNode> networks(String name, Mapping service) {
    Mapping wanted = service.child("networks");
    Mapping declared = composeProject.tree().child("networks");
    List<ObjectNode> networks = new ArrayList<>();
    if (wanted.entries().isEmpty()) {
      wanted =
          wanted.with(StackResourceRequestBuilder.DEFAULT_NETWORK, Mapping.empty(wanted.place()));
    }
    for (String inner : wanted.entries().keySet()) {
      if (!inner.equals(StackResourceRequestBuilder.DEFAULT_NETWORK)
          && !declared.entries().containsKey(inner)) {
        throw wanted
            .keys()
            .getOrDefault(inner, wanted.place())
            .error("undefined network \"" + inner + "\"; declare it under \"networks:\"");
      }
      String target = stackNamespace.resolve(inner, declared.child(inner));
      networks.add(attachment(name, target, wanted.child(inner)));
    }
    networks.sort(Comparator.comparing(network -> network.path("Target").asText()));
    return networks;
  }

  private static ObjectNode attachment(String service, String target, Mapping options) {
    ObjectNode network = Json.object().put("Target", target);
    List<String> aliases = new ArrayList<>(options.texts("aliases"));
    if (!PREDEFINED.contains(target)) {
      aliases.add(service);
    }
    JsonFieldEditor.setStrings(network, "Aliases", aliases);
    JsonFieldEditor.setMap(network, "DriverOpts", options.map("driver_opts"));
    return network;
  }

  private static ObjectNode endpoint(Mapping service, Mapping deploy) {
    ObjectNode endpoint = Json.object();
    deploy.text("endpoint_mode").ifPresent(mode -> endpoint.put("Mode", mode));
    List<ObjectNode> ports = new ArrayList<>();
    for (YamlValue item : service.items("ports")) {
      Mapping port = (Mapping) item;
      ObjectNode node = Json.object();
      node.put("Protocol", port.text("protocol").orElse("tcp"));
      port.number("target").ifPresent(target -> node.put("TargetPort", target));
      port.number("published")
          .filter(published -> published > 0)
          .ifPresent(published -> node.put("PublishedPort", published));
      port.text("host_ip").ifPresent(address -> node.put(PublishedPortParser.HOST_IP, address));
      ports.add(node.put("PublishMode", port.text("mode").orElse("ingress")));
    }
    ports.sort(
        Comparator.comparingLong((ObjectNode port) -> port.path("PublishedPort").asLong())
            .thenComparingLong(port -> port.path("TargetPort").asLong())
            .thenComparing(port -> port.path("Protocol").asText()));
    JsonFieldEditor.setItems(endpoint, "Ports", ports);
    return endpoint;
  }
}
