package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.compose.ComposeProject;
import dev.swarm.cli.client.command.compose.StackNamespace;
import dev.swarm.cli.client.command.compose.StackResourceRequestBuilder;
import dev.swarm.cli.client.command.compose.StackServiceSpecBuilder;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.secret.SecretOrConfigKind;
import dev.swarm.cli.client.command.service.ApiObjectIdResolver;
import dev.swarm.cli.client.command.service.ConvergenceWaiter;
import dev.swarm.cli.client.command.service.ImageDigestResolver;
import dev.swarm.cli.client.command.service.PortHostIpSupportValidator;
import dev.swarm.cli.client.command.service.RegistryAuthHeaderBuilder;
import dev.swarm.cli.client.command.service.ServiceUpdateCommand;
import dev.swarm.cli.client.command.spec.JsonFieldEditor;
import dev.swarm.cli.client.command.spec.PublishedPortParser;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.core.docker.ImageReference;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Deploys a stack by creating or updating the networks, secrets, configs and services in its
 * Compose files. Deploying is idempotent.
 */
final class StackDeployer {
  private static final Set<String> PREDEFINED = Set.of("default", "bridge", "host", "none");

  private final CommandContext commandContext;
  private final ComposeProject composeProject;
  private final StackNamespace stackNamespace;
  private final StackResourceFetcher selection;
  private final String resolveImage;
  private final boolean withAuth;

  /**
   * Creates a deployer.
   *
   * @param resolveImage {@code always}, {@code changed} or {@code never}
   * @param withAuth whether to send registry credentials
   */
  StackDeployer(
      CommandContext commandContext,
      ComposeProject composeProject,
      StackNamespace stackNamespace,
      String resolveImage,
      boolean withAuth) {
    this.commandContext = commandContext;
    this.composeProject = composeProject;
    this.stackNamespace = stackNamespace;
    this.selection = new StackResourceFetcher(commandContext, stackNamespace);
    this.resolveImage = resolveImage;
    this.withAuth = withAuth;
  }

  /** Removes the stack's services that are no longer in the Compose files. */
  void prune() throws IOException {
    List<JsonNode> gone = new ArrayList<>();
    for (JsonNode service : selection.all("services")) {
      if (!composeProject
          .serviceNames()
          .contains(stackNamespace.descope(StackRmCommand.name(service)))) {
        gone.add(service);
      }
    }
    StackRmCommand.removeAll(commandContext, "services", gone);
  }

  /**
   * Deploys the stack's networks, then its secrets and configs, then its services. Returns the
   * services, so that the caller can wait for their tasks.
   */
  List<ConvergenceWaiter.WatchedService> run() throws IOException {
    StackResourceRequestBuilder objects =
        new StackResourceRequestBuilder(composeProject, stackNamespace);
    List<ObjectNode> secrets = objects.secrets();
    List<ObjectNode> configs = objects.configs();
    checkExternal(objects.externalNetworks());
    createNetworks(objects.networks());
    for (ObjectNode secret : secrets) {
      store(SecretOrConfigKind.SECRET, secret);
    }
    for (ObjectNode config : configs) {
      store(SecretOrConfigKind.CONFIG, config);
    }
    return deploy(
        new StackServiceSpecBuilder(composeProject, stackNamespace)
            .specs(new ApiObjectIdResolver(commandContext.api())));
  }

  private void checkExternal(List<String> names) throws IOException {
    for (String name : names) {
      if (PREDEFINED.contains(name)) {
        continue;
      }
      String declared = "network \"" + name + "\" is declared as external, but ";
      try {
        String scope =
            commandContext.api().get(RequestTarget.of("networks", name)).path("Scope").asText();
        if (!scope.equals("swarm")) {
          throw new IOException(
              declared + "it is not in the right scope: \"" + scope + "\" instead of \"swarm\"");
        }
      } catch (DaemonErrorException e) {
        throw e.notFound()
            ? new IOException(
                declared
                    + "could not be found. You need to create a swarm-scoped network before the"
                    + " stack is deployed",
                e)
            : e;
      }
    }
  }

  private void createNetworks(List<ObjectNode> networks) throws IOException {
    Set<String> there = new TreeSet<>();
    selection.all("networks").forEach(network -> there.add(StackRmCommand.name(network)));
    for (ObjectNode network : networks) {
      String name = network.path("Name").asText();
      if (!there.contains(name)) {
        commandContext.line("Creating network " + name);
        post(RequestTarget.of("networks", "create"), network, Map.of(), "create network " + name);
      }
    }
  }

  /** Creates a secret or config, or updates its labels. The daemon rejects a change to its data. */
  private void store(SecretOrConfigKind kind, ObjectNode spec) throws IOException {
    String name = spec.path("Name").asText();
    String what = kind.noun() + " " + name;
    JsonNode old;
    try {
      old = commandContext.api().get(kind.one(name));
    } catch (DaemonErrorException e) {
      if (!e.notFound()) {
        throw e;
      }
      commandContext.line("Creating " + what);
      post(kind.creation(), spec, Map.of(), "create " + what);
      return;
    }
    RequestTarget requestTarget =
        RequestTarget.of(kind.noun() + "s", old.path("ID").asText(), "update")
            .with("version", old.path("Version").path("Index").asText());
    post(requestTarget, spec, Map.of(), "update " + what);
  }

  private List<ConvergenceWaiter.WatchedService> deploy(Map<String, ObjectNode> specs)
      throws IOException {
    Map<String, JsonNode> there = new HashMap<>();
    selection.all("services").forEach(service -> there.put(StackRmCommand.name(service), service));
    for (ObjectNode spec : specs.values()) {
      PortHostIpSupportValidator.require(commandContext, spec);
    }
    List<ConvergenceWaiter.WatchedService> services = new ArrayList<>();
    for (ObjectNode spec : specs.values()) {
      String name = spec.path("Name").asText();
      String image = "";
      if (spec.path("TaskTemplate").path("ContainerSpec") instanceof ObjectNode container) {
        image = container.path("Image").asText();
        container.put("Image", ImageReference.normalized(image));
      }
      Map<String, String> headers =
          withAuth && !image.isEmpty()
              ? RegistryAuthHeaderBuilder.header(
                  image, commandContext.clientEnvironment().environment())
              : Map.of();
      JsonNode old = there.get(name);
      if (old == null) {
        services.add(new ConvergenceWaiter.WatchedService(create(name, spec, headers), name));
      } else {
        update(name, old, spec, image, headers);
        services.add(ConvergenceWaiter.WatchedService.updated(old, name));
      }
    }
    return services;
  }

  private String create(String name, ObjectNode spec, Map<String, String> headers)
      throws IOException {
    commandContext.line("Creating service " + name);
    Optional<String> unpinned = pin(spec, !resolveImage.equals("never"));
    JsonNode answer =
        post(RequestTarget.of("services", "create"), spec, headers, "create service " + name);
    unpinned.ifPresent(commandContext::warn);
    return answer.path("ID").asText();
  }

  private void update(
      String name, JsonNode old, ObjectNode spec, String image, Map<String, String> headers)
      throws IOException {
    String id = old.path("ID").asText();
    commandContext.line("Updating service " + name + " (id: " + id + ")");
    JsonNode oldSpec = old.path("Spec");
    PublishedPortParser.markAllAddresses(spec.at("/EndpointSpec/Ports"), oldSpec);
    JsonNode oldTask = oldSpec.path("TaskTemplate");
    ObjectNode task = JsonFieldEditor.child(spec, "TaskTemplate");
    boolean same =
        !image.isEmpty()
            && image.equals(oldSpec.path("Labels").path(StackNamespace.IMAGE_LABEL).asText());
    if (same && !resolveImage.equals("always")) {
      // Keep the previously pinned digest; otherwise every task would be replaced needlessly.
      JsonFieldEditor.child(task, "ContainerSpec")
          .put("Image", oldTask.path("ContainerSpec").path("Image").asText());
    }
    task.put("ForceUpdate", oldTask.path("ForceUpdate").asLong());
    boolean asks = resolveImage.equals("always") || (resolveImage.equals("changed") && !same);
    Optional<String> unpinned = pin(spec, asks);
    post(ServiceUpdateCommand.target(old), spec, headers, "update service " + name);
    unpinned.ifPresent(commandContext::warn);
  }

  private Optional<String> pin(ObjectNode spec, boolean asks) throws IOException {
    return asks ? ImageDigestResolver.pin(commandContext, spec, withAuth) : Optional.empty();
  }

  private JsonNode post(
      RequestTarget requestTarget, ObjectNode body, Map<String, String> headers, String what)
      throws IOException {
    try {
      JsonNode answer = commandContext.api().post(requestTarget, body, headers);
      commandContext.warn(answer);
      return answer;
    } catch (DaemonErrorException e) {
      if (e.isVersionConflict()) {
        throw new IOException(
            "failed to "
                + what
                + ": another client changed the same object at the same time; deploy again",
            e);
      }
      throw new IOException(
          "failed to " + what + ": Error response from daemon: " + e.getMessage(), e);
    }
  }
}
