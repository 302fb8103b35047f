package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.InterruptHook;
import dev.swarm.cli.client.render.JobRunFormatter;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.JobJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.progress.RunProgress;
import dev.swarm.v1.JobRun;
import dev.swarm.v1.ListRunsResponse;
import dev.swarm.v1.Progress;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm service run} and {@code swarm service runs}. */
public final class JobCommands {
  private JobCommands() {}

  public static Command run() {
    return Command.of(
        "service run",
        "SERVICE",
        1,
        1,
        "Run a scheduled job now",
        List.of(Flag.toggle("wait", "Wait for the run, and exit with 1 unless it succeeds")),
        JobCommands::start);
  }

  public static Command runs() {
    return Command.of(
        "service runs",
        "SERVICE",
        1,
        1,
        "List a scheduled job's recent runs and its next time",
        List.of(Flag.value("format", "string", "Output format: table, json or a Go template")),
        JobCommands::list);
  }

  private static int start(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    String job = operands.getFirst();
    long number =
        JobJsonMappings.RUN
            .readResponse(JobRun.class, context.api().post(target(job), null))
            .getNumber();
    context.line("Started run %d of job %s.".formatted(number, job));
    if (!flags.on("wait")) {
      return 0;
    }
    try (InterruptHook _ =
        InterruptHook.install(
            context.err(), () -> "\nThe run continues; see 'swarm service runs " + job + "'.\n")) {
      Progress result =
          new DaemonPoller(context, "job " + job)
              .await(() -> RunProgress.of(job, read(context, job), number), progress -> progress);
      if (result.getState() != Progress.State.DONE) {
        context.warn(Printable.of(result.getMessage()));
        return 1;
      }
    }
    context.line("Run %d succeeded.".formatted(number));
    return 0;
  }

  private static int list(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    JsonNode runs = context.api().get(target(operands.getFirst()));
    context.print(JobRunFormatter.render(runs, flags.text("format")));
    return 0;
  }

  private static ListRunsResponse read(CommandContext context, String job) throws IOException {
    return JobJsonMappings.RUNS.readResponse(
        ListRunsResponse.class, context.api().get(target(job)));
  }

  private static RequestTarget target(String job) {
    return RequestTarget.of("services", job, "runs");
  }
}
