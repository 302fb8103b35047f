package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.compose.Project;
import dev.swarm.cli.client.command.compose.Stack;
import dev.swarm.cli.client.command.compose.StackObjects;
import dev.swarm.cli.client.command.compose.StackServices;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.command.secret.Stored;
import dev.swarm.cli.client.command.service.ApiReferences;
import dev.swarm.cli.client.command.service.Convergence;
import dev.swarm.cli.client.command.service.HostAddressSupport;
import dev.swarm.cli.client.command.service.ImageDigest;
import dev.swarm.cli.client.command.service.RegistryAuth;
import dev.swarm.cli.client.command.service.ServiceUpdate;
import dev.swarm.cli.client.command.spec.PublishedPorts;
import dev.swarm.cli.client.command.spec.Tree;
import dev.swarm.cli.http.DaemonRejection;
import dev.swarm.cli.http.Target;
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
 * Deploys a stack by creating, updating and removing objects until the cluster matches its Compose
 * files. Deploying is idempotent.
 */
final class Deployment {
  private static final Set<String> PREDEFINED = Set.of("default", "bridge", "host", "none");

  private final Context context;
  private final Project project;
  private final Stack stack;
  private final StackSelection selection;
  private final String resolveImage;
  private final boolean withAuth;

  /**
   * Creates a deployer.
   *
   * @param resolveImage {@code always}, {@code changed} or {@code never}
   * @param withAuth whether to send registry credentials
   */
  Deployment(Context context, Project project, Stack stack, String resolveImage, boolean withAuth) {
    this.context = context;
    this.project = project;
    this.stack = stack;
    this.selection = new StackSelection(context, stack);
    this.resolveImage = resolveImage;
    this.withAuth = withAuth;
  }

  /** Removes the stack's services that are no longer in the Compose files. */
  void prune() throws IOException {
    List<JsonNode> gone = new ArrayList<>();
    for (JsonNode service : selection.all("services")) {
      if (!project.serviceNames().contains(stack.descope(StackRm.name(service)))) {
        gone.add(service);
      }
    }
    StackRm.removeAll(context, "services", gone);
  }

  /**
   * Deploys the networks, then the secrets and configs, then the services. Returns the services.
   */
  List<Convergence.Watched> run() throws IOException {
    StackObjects objects = new StackObjects(project, stack);
    List<ObjectNode> secrets = objects.secrets();
    List<ObjectNode> configs = objects.configs();
    checkExternal(objects.externalNetworks());
    createNetworks(objects.networks());
    for (ObjectNode secret : secrets) {
      store(Stored.SECRET, secret);
    }
    for (ObjectNode config : configs) {
      store(Stored.CONFIG, config);
    }
    return deploy(new StackServices(project, stack).specs(new ApiReferences(context.api())));
  }

  private void checkExternal(List<String> names) throws IOException {
    for (String name : names) {
      if (PREDEFINED.contains(name)) {
        continue;
      }
      String declared = "network \"" + name + "\" is declared as external, but ";
      try {
        String scope = context.api().get(Target.of("networks", name)).path("Scope").asText();
        if (!scope.equals("swarm")) {
          throw new IOException(
              declared + "it is not in the right scope: \"" + scope + "\" instead of \"swarm\"");
        }
      } catch (DaemonRejection e) {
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
    selection.all("networks").forEach(network -> there.add(StackRm.name(network)));
    for (ObjectNode network : networks) {
      String name = network.path("Name").asText();
      if (!there.contains(name)) {
        context.line("Creating network " + name);
        post(Target.of("networks", "create"), network, Map.of(), "create network " + name);
      }
    }
  }

  /** Creates a secret or config, or updates its labels. The daemon rejects a change to its data. */
  private void store(Stored kind, ObjectNode spec) throws IOException {
    String name = spec.path("Name").asText();
    String what = kind.noun() + " " + name;
    JsonNode old;
    try {
      old = context.api().get(kind.one(name));
    } catch (DaemonRejection e) {
      if (!e.notFound()) {
        throw e;
      }
      context.line("Creating " + what);
      post(kind.creation(), spec, Map.of(), "create " + what);
      return;
    }
    Target target =
        Target.of(kind.noun() + "s", old.path("ID").asText(), "update")
            .with("version", old.path("Version").path("Index").asText());
    post(target, spec, Map.of(), "update " + what);
  }

  private List<Convergence.Watched> deploy(Map<String, ObjectNode> specs) throws IOException {
    Map<String, JsonNode> there = new HashMap<>();
    selection.all("services").forEach(service -> there.put(StackRm.name(service), service));
    for (ObjectNode spec : specs.values()) {
      HostAddressSupport.require(context, spec);
    }
    List<Convergence.Watched> services = new ArrayList<>();
    for (ObjectNode spec : specs.values()) {
      String name = spec.path("Name").asText();
      String image = "";
      if (spec.path("TaskTemplate").path("ContainerSpec") instanceof ObjectNode container) {
        image = container.path("Image").asText();
        container.put("Image", ImageReference.normalized(image));
      }
      Map<String, String> headers =
          withAuth && !image.isEmpty()
              ? RegistryAuth.header(image, context.surroundings().environment())
              : Map.of();
      JsonNode old = there.get(name);
      if (old == null) {
        services.add(new Convergence.Watched(create(name, spec, headers), name));
      } else {
        update(name, old, spec, image, headers);
        services.add(Convergence.Watched.updated(old, name));
      }
    }
    return services;
  }

  private String create(String name, ObjectNode spec, Map<String, String> headers)
      throws IOException {
    context.line("Creating service " + name);
    Optional<String> unpinned = pin(spec, !resolveImage.equals("never"));
    JsonNode answer =
        post(Target.of("services", "create"), spec, headers, "create service " + name);
    unpinned.ifPresent(context::warn);
    return answer.path("ID").asText();
  }

  private void update(
      String name, JsonNode old, ObjectNode spec, String image, Map<String, String> headers)
      throws IOException {
    String id = old.path("ID").asText();
    context.line("Updating service " + name + " (id: " + id + ")");
    JsonNode oldSpec = old.path("Spec");
    PublishedPorts.markAllAddresses(spec.at("/EndpointSpec/Ports"), oldSpec);
    JsonNode oldTask = oldSpec.path("TaskTemplate");
    ObjectNode task = Tree.child(spec, "TaskTemplate");
    boolean same =
        !image.isEmpty() && image.equals(oldSpec.path("Labels").path(Stack.IMAGE_LABEL).asText());
    if (same && !resolveImage.equals("always")) {
      // Keep the previously pinned digest; otherwise every task would be replaced needlessly.
      Tree.child(task, "ContainerSpec")
          .put("Image", oldTask.path("ContainerSpec").path("Image").asText());
    }
    task.put("ForceUpdate", oldTask.path("ForceUpdate").asLong());
    boolean asks = resolveImage.equals("always") || (resolveImage.equals("changed") && !same);
    Optional<String> unpinned = pin(spec, asks);
    post(ServiceUpdate.target(old), spec, headers, "update service " + name);
    unpinned.ifPresent(context::warn);
  }

  private Optional<String> pin(ObjectNode spec, boolean asks) throws IOException {
    return asks ? ImageDigest.pin(context, spec, withAuth) : Optional.empty();
  }

  private JsonNode post(Target target, ObjectNode body, Map<String, String> headers, String what)
      throws IOException {
    try {
      JsonNode answer = context.api().post(target, body, headers);
      context.warn(answer);
      return answer;
    } catch (DaemonRejection e) {
      if (e.outOfSequence()) {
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
