package dev.swarm.worker.agent.exec;

import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.model.spec.ExecLabels;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.v1.ExecInvitation;
import dev.swarm.v1.ExecInvitationAnswer;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.Task;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Accepts or declines the leader's invitations to exec sessions. Confined to the event loop. */
public final class ExecHandler {
  private final boolean enabled;
  private final Engine engine;
  private final Supplier<Collection<Task>> tasks;
  private final Executor threads;

  /**
   * Creates a handler.
   *
   * @param tasks supplies this node's tasks
   * @param threads must provide a thread for every task
   */
  public ExecHandler(
      boolean enabled, Engine engine, Supplier<Collection<Task>> tasks, Executor threads) {
    this.enabled = enabled;
    this.engine = engine;
    this.tasks = tasks;
    this.threads = threads;
  }

  /**
   * Adds {@link ExecLabels#PLUGIN} for the built-in container engine. A custom engine could ignore
   * an option.
   */
  public static EngineDescription advertise(EngineDescription engine) {
    return engine.getPluginsList().contains(ProjectLabels.PLUGIN)
        ? engine.toBuilder().addPlugins(ExecLabels.PLUGIN).build()
        : engine;
  }

  public CompletionStage<ExecInvitationAnswer> accept(AgentLink link, ExecInvitation invitation) {
    if (!enabled) {
      return declined("exec is disabled on the node (daemon option --no-exec)");
    }
    Optional<Task> task =
        tasks.get().stream().filter(one -> one.getId().equals(invitation.getTaskId())).findFirst();
    if (task.isEmpty()) {
      return declined("the task is no longer on the node");
    }
    new CommandRelay(link, invitation, task.get(), engine, threads).start();
    return CompletableFuture.completedFuture(ExecInvitationAnswer.getDefaultInstance());
  }

  private static CompletionStage<ExecInvitationAnswer> declined(String why) {
    return CompletableFuture.failedFuture(new EngineException(why));
  }
}
