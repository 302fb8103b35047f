package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.exec.ExecClient;
import dev.swarm.cli.client.command.exec.PeekedInput;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.service.JobFollower;
import dev.swarm.cli.client.command.service.JobTask;
import dev.swarm.cli.connection.DaemonErrorException;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;

/**
 * Attaches an idle pipe to a running job once it has data or ends. Until then, the job has no exec
 * session whose loss would stop it.
 */
final class LateInput implements JobFollower.Input {
  private final CommandContext context;
  private final JobTask job;
  private final PeekedInput piped;
  private boolean missed;

  LateInput(CommandContext context, JobTask job, PeekedInput piped) {
    this.context = context;
    this.job = job;
    this.piped = piped;
  }

  @Override
  public boolean isMissed() {
    return missed;
  }

  @Override
  public void deliver() throws IOException {
    Task task = job.await(TaskState.COMPLETE, piped::isReady);
    try {
      if (task.getStatus().getState() == TaskState.RUNNING) {
        new ExecClient(context, true, false).sendInput(task.getId(), piped);
      }
    } catch (IOException e) {
      // A command may exit without reading its input.
      missed = !(e instanceof DaemonErrorException) || job.reportedEnd().isEmpty();
      if (missed) {
        CommandContext.report(context.err(), e);
      }
    }
  }
}
