package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.Named;
import dev.swarm.cli.json.NodeJsonMappings;
import dev.swarm.cli.json.TaskJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.WireMarker;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.core.progress.NodeProgress;
import dev.swarm.v1.Progress;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Implements {@code swarm stack rm}. */
public final class StackRmCommand {
  /** The removal order. Services go first, because they use the other objects. */
  private static final List<String> KINDS = List.of("services", "secrets", "configs", "networks");

  /** The tasks whose end a removal waits for. */
  public enum Wait {
    NO_TASKS,
    ALL_TASKS,

    /** A node that is Down cannot report that its tasks have ended. */
    EXCEPT_DOWN_NODES
  }

  private StackRmCommand() {}

  public static Command command() {
    return Command.of(
        "stack rm",
        "STACK [STACK...]",
        1,
        Command.ANY,
        "Remove one or more stacks",
        List.of(
            Flag.toggle("detach", "Do not wait until all tasks have ended (default true)")
                .withLetter('d')),
        StackRmCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    List<StackNamespace> stacks = operands.stream().map(StackResourceFetcher::named).toList();
    boolean waits = parsedFlags.has("detach") && !parsedFlags.on("detach");
    return remove(commandContext, stacks, waits ? Wait.ALL_TASKS : Wait.NO_TASKS);
  }

  public static int remove(CommandContext commandContext, List<StackNamespace> stacks, Wait wait)
      throws IOException {
    for (StackNamespace stackNamespace : stacks) {
      SystemServiceCheck.requireNone(
          "remove stack " + stackNamespace.name(),
          new StackResourceFetcher(commandContext, stackNamespace).all("services"));
    }
    int code = 0;
    for (StackNamespace stackNamespace : stacks) {
      code |= remove(commandContext, stackNamespace, wait);
    }
    return code;
  }

  private static int remove(CommandContext commandContext, StackNamespace stackNamespace, Wait wait)
      throws IOException {
    StackResourceFetcher selection = new StackResourceFetcher(commandContext, stackNamespace);
    // Deletes the stack's revisions first. That also ends a running deploy, which could otherwise
    // create objects after they are listed.
    var _ =
        StackRequests.ifFound(() -> {
          commandContext
              .api()
              .delete(new StackRequests(commandContext, stackNamespace.name()).revisions());
          return true;
        });
    Map<String, List<JsonNode>> found = new LinkedHashMap<>();
    for (String kind : KINDS) {
      List<JsonNode> objects = new ArrayList<>();
      selection.all(kind).forEach(objects::add);
      objects.sort(Comparator.comparing(StackRmCommand::name));
      found.put(kind, objects);
    }

    if (found.values().stream().allMatch(List::isEmpty)) {
      commandContext.err().print("Nothing found in stack: " + stackNamespace.name() + "\n");
      return 0;
    }
    boolean failed = false;
    for (String kind : KINDS) {
      failed |= !removeAll(commandContext, kind, found.getOrDefault(kind, List.of()));
    }
    if (failed) {
      commandContext
          .err()
          .print("failed to remove some resources from stack: " + stackNamespace.name() + "\n");
      return 1;
    }
    if (wait != Wait.NO_TASKS) {
      await(commandContext, selection, found.getOrDefault("services", List.of()), wait);
    }
    return 0;
  }

  /** Removes only the stack's services with these IDs, and waits for their tasks to end. */
  public static int removeServices(CommandContext context, String stack, List<String> ids)
      throws IOException {
    StackResourceFetcher selection = new StackResourceFetcher(context, new StackNamespace(stack));
    JsonNode all = selection.all("services");
    SystemServiceCheck.requireNone("remove services of stack " + stack, all);
    List<JsonNode> services =
        all.valueStream().filter(service -> ids.contains(Named.of(service).id())).toList();
    if (!removeAll(context, "services", services)) {
      return 1;
    }
    await(context, selection, services, Wait.EXCEPT_DOWN_NODES);
    return 0;
  }

  /** Removes the secrets that a removed stack's cluster volumes needed. */
  public static int removeSecrets(CommandContext context, String stack) throws IOException {
    JsonNode secrets = new StackResourceFetcher(context, new StackNamespace(stack)).all("secrets");
    return removeAll(context, "secrets", secrets.valueStream().toList()) ? 0 : 1;
  }

  static String name(JsonNode object) {
    Named named = Named.of(object);
    return named.spec().name().isEmpty() ? named.name() : named.spec().name();
  }

  /**
   * Removes the objects and returns whether every removal succeeded.
   *
   * @param kind the collection's name in API paths
   */
  private static boolean removeAll(
      CommandContext commandContext, String kind, List<JsonNode> objects) throws IOException {
    String noun = kind.substring(0, kind.length() - 1);
    boolean all = true;
    for (JsonNode object : objects) {
      String id = Named.of(object).id();
      commandContext.line("Removing " + noun + " " + name(object));
      try {
        commandContext.api().delete(RequestTarget.of(kind, id));
      } catch (DaemonErrorException e) {
        if (WireMarker.SECRET_USED_BY_VOLUME.isIn(e.getMessage())) {
          commandContext.line("Keeping " + noun + " " + name(object) + " for its cluster volume");
          continue;
        }
        all = false;
        commandContext
            .err()
            .print("Failed to remove " + noun + " " + id + ": " + e.getMessage() + "\n");
      }
    }
    return all;
  }

  private static void await(
      CommandContext context, StackResourceFetcher selection, List<JsonNode> services, Wait wait)
      throws IOException {
    Set<String> removed =
        services.stream().map(service -> Named.of(service).id()).collect(Collectors.toSet());
    DaemonPoller poller = new DaemonPoller(context, "tasks to stop");
    ProgressDisplay display = ProgressDisplay.of(context, false);
    Set<String> abandoned = new TreeSet<>();
    var _ =
        poller.await(
            () -> {
              // Ignores the tasks of a later deploy of the same stack, which will not stop.
              List<Task> tasks =
                  TaskJsonMappings.TASK.readResponses(Task.class, selection.all("tasks")).stream()
                      .filter(task ->
                          removed.contains(task.getServiceId())
                              || task.getDesiredState() == TaskState.REMOVE)
                      .toList();
              return wait == Wait.ALL_TASKS ? tasks : exceptOnDownNodes(context, tasks, abandoned);
            },
            tasks -> poller.explain(display, NodeProgress.stopped(tasks)));
    abandoned.forEach(node ->
        context.warn(
            "node %s is Down; any task that still runs there stops when the node returns"
                .formatted(Printable.of(node))));
  }

  /**
   * Returns the tasks that are not on Down nodes, and adds those nodes' names to {@code omitted}.
   */
  private static List<Task> exceptOnDownNodes(
      CommandContext context, List<Task> tasks, Set<String> omitted) throws IOException {
    if (NodeProgress.stopped(tasks).getState() == Progress.State.DONE) {
      return tasks;
    }
    List<Task> awaited = new ArrayList<>(tasks);
    JsonNode nodes = context.api().get(RequestTarget.of("nodes"));
    for (Node node : NodeJsonMappings.NODE.readResponses(Node.class, nodes)) {
      if (node.getStatus().getState() == NodeStatus.State.DOWN
          && awaited.removeIf(task -> task.getNodeId().equals(node.getId()))) {
        omitted.add(node.getDescription().getHostname());
      }
    }
    return awaited;
  }
}
