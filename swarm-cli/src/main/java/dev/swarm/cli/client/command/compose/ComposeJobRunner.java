package dev.swarm.cli.client.command.compose;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.exec.ExecClient;
import dev.swarm.cli.client.command.exec.PeekedInput;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.InterruptHook;
import dev.swarm.cli.client.command.service.JobFollower;
import dev.swarm.cli.client.command.service.JobTask;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.cli.json.ServiceJsonMappings;
import dev.swarm.cli.terminal.Terminal;
import dev.swarm.compose.project.JobMounts;
import dev.swarm.compose.project.ProjectJob;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.WireMarker;
import dev.swarm.core.model.spec.ExecLabels;
import dev.swarm.host.registry.Credentials;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs the job of {@code swarm compose run}. A job with input or a terminal is attached through an
 * exec session. Any other job is followed through its log, which works on every node and survives a
 * change of the leader.
 *
 * @param local whether the job mounts the client's files
 */
record ComposeJobRunner(
    CommandContext context, ParsedFlags flags, ServiceSpec spec, List<Node> nodes, boolean local) {
  private static final int PRECONDITION_REQUIRED = 428;

  /** How long to wait for the end of standard input, to detect an empty input such as /dev/null. */
  private static final Duration EMPTY_INPUT_WAIT = Duration.ofMillis(200);

  /** How long a pipe must stay idle before a job that cannot receive it starts anyway. */
  private static final Duration IDLE_INPUT_WAIT = Duration.ofSeconds(5);

  int detach() throws IOException {
    ServiceSpec.Builder detached = spec.toBuilder();
    detached
        .getTaskBuilder()
        .getContainerBuilder()
        .setTty(flags.on("tty"))
        .setOpenStdin(flags.on("interactive"));
    requirePlacement(create(detached.build()));
    context.line(spec.getAnnotations().getName());
    return 0;
  }

  int run(ExecClient client) throws IOException {
    InputStream in =
        client.hasInput() ? context.clientEnvironment().in() : InputStream.nullInputStream();
    boolean typed = client.hasInput() && in == System.in && Terminal.current().suppliesInput();
    PeekedInput piped = PeekedInput.of(typed ? InputStream.nullInputStream() : in);
    if (!typed && !client.hasTerminal() && piped.endsEmptyWithin(EMPTY_INPUT_WAIT)) {
      return runLogged(false, piped);
    }
    List<Node> unable =
        nodes.stream()
            .filter(node -> !ExecLabels.isSupportedBy(node.description().getEngine()))
            .toList();
    if (unable.size() < nodes.size()) {
      boolean idle =
          !typed && !client.hasTerminal() && !flags.on("interactive") && !piped.hasData();
      JobTask job = create(idle ? attachedLate() : attached(client));
      try (InterruptHook _ = job.removeOnInterrupt()) {
        if (unable.isEmpty() || job.awaitPlacement().isEmpty()) {
          requirePlacement(job);
          return idle
              ? follow(job, new LateInput(context, job, piped))
              : attach(job, client, typed ? in : piped);
        }
        job.remove();
      }
    }
    return runUnattached(typed, piped);
  }

  private ServiceSpec attached(ExecClient client) {
    Optional<String> terminal =
        client.hasTerminal()
            ? Optional.of(Terminal.current().size()).map(size -> size.rows() + "x" + size.columns())
            : Optional.empty();
    return ProjectJob.attached(spec, client.hasInput(), terminal);
  }

  private ServiceSpec attachedLate() {
    ServiceSpec.Builder job = logged(true);
    job.getAnnotationsBuilder().putLabels(ExecLabels.ATTACH, ExecLabels.LATE);
    return job.build();
  }

  private int attach(JobTask job, ExecClient client, InputStream in) throws IOException {
    Task task = job.await(TaskState.STARTING);
    int code;
    try {
      code =
          task.getStatus().getState() == TaskState.STARTING
              ? client.attach(task.getId(), in)
              : notStarted(job, task.getStatus());
    } catch (IOException e) {
      Optional<TaskStatus> failure =
          e instanceof DaemonErrorException
              ? job.reportedEnd().filter(end -> end.getState() == TaskState.FAILED)
              : Optional.empty();
      if (failure.isEmpty()) {
        CommandContext.report(context.err(), e);
        job.remove();
        context.warn("The job was stopped and removed.");
        return ExecClient.NOT_RUN;
      }
      code = notStarted(job, failure.get());
    }
    if (code == 0) {
      // Asks for the task's status, because a command may also exit with 0 when the swarm stops it,
      // as in a drain.
      code = job.exitCode(job.await(TaskState.COMPLETE).getStatus());
    }
    if (flags.on("rm")) {
      job.remove();
    }
    return code;
  }

  private static int notStarted(JobTask job, TaskStatus status) {
    int code = job.exitCode(status);
    return code == 0 ? ExecClient.NOT_RUN : code;
  }

  /**
   * Runs the job when no node can attach its input. It refuses only if input has arrived or was
   * requested, because a script's input is often a terminal or an idle pipe that its command never
   * reads.
   */
  private int runUnattached(boolean typed, PeekedInput piped) throws IOException {
    String cause = "no suitable node has a current Swarm daemon without --no-exec";
    boolean empty = !typed && piped.endsEmptyWithin(IDLE_INPUT_WAIT);
    if (piped.hasData() || flags.on("interactive") || flags.on("tty")) {
      context.warn(
          "cannot attach input or a terminal to the job: %s. The command was not run. Upgrade the swarm, use 'swarm compose exec', or pass --interactive=false if the command needs no input"
              .formatted(cause));
      return ExecClient.NOT_RUN;
    }
    if (!empty) {
      context.warn(
          "Input is not attached, because %s. A command that reads input will block; pass --interactive=false to give it end-of-file."
              .formatted(cause));
    }
    return runLogged(!empty, piped);
  }

  /**
   * Runs the job without attaching, and follows its log. With {@code blocksInput}, its standard
   * input stays open, so a command that reads it blocks instead of seeing an empty input.
   */
  private int runLogged(boolean blocksInput, PeekedInput piped) throws IOException {
    JobTask job = create(logged(blocksInput).build());
    try (InterruptHook _ = job.removeOnInterrupt()) {
      requirePlacement(job);
      return follow(job, piped::hasData);
    }
  }

  private ServiceSpec.Builder logged(boolean openInput) {
    ServiceSpec.Builder logged = spec.toBuilder();
    logged.getTaskBuilder().getContainerBuilder().setOpenStdin(openInput);
    ProjectJob.keepWholeOutput(
        logged.getTaskBuilder(),
        nodes.stream().map(node -> node.description().getEngine()).toList());
    return logged;
  }

  private int follow(JobTask job, JobFollower.Input input) throws IOException {
    List<String> oldNodes =
        nodes.stream()
            .filter(node -> ProjectJob.dropsLineBreaks(node.description().getEngine()))
            .map(node -> node.id().value())
            .toList();
    return new JobFollower(context, job, oldNodes).follow(flags.on("rm"), input);
  }

  private void requirePlacement(JobTask job) throws IOException {
    Optional<String> obstacle =
        local || ClusterVolume.isMountedBy(spec.getTask())
            ? job.awaitPlacement()
            : Optional.empty();
    if (obstacle.filter(WireMarker.VOLUME_USED_BY_SERVICE::isIn).isPresent()) {
      job.remove();
      throw new IOException(
          "cannot run the job: %s, and its sharing mode excludes another task. Run the command in that service with 'swarm compose exec', or stop the service first"
              .formatted(obstacle.get()));
    }
    if (local && obstacle.isPresent()) {
      job.remove();
      throw cannotRunHere(obstacle.get());
    }
  }

  private JobTask create(ServiceSpec job) throws IOException {
    String login = job.getTask().getContainer().getPullOptions().getRegistryAuth();
    Map<String, String> auth = login.isEmpty() ? Map.of() : Map.of(Credentials.HEADER, login);
    RequestTarget target = RequestTarget.of("services", "create");
    try {
      // A job with local mounts is constrained to the client's node. keepData makes the managers
      // reject it if its service's data is on another node.
      JsonNode created =
          context
              .api()
              .post(
                  local ? target.with("keepData", "all") : target,
                  ServiceJsonMappings.SERVICE_SPEC.write(job),
                  auth);
      return new JobTask(context, ApiViews.Named.of(created).id());
    } catch (DaemonErrorException e) {
      throw e.status() == PRECONDITION_REQUIRED ? cannotRunHere(Reason.of(e)) : e;
    }
  }

  private static IOException cannotRunHere(String cause) {
    return new IOException(
        "cannot mount this node's files, because the job cannot run here: "
            + cause
            + "\n"
            + JobMounts.ALTERNATIVE);
  }
}
