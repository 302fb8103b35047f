package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ConfirmationPrompt;
import dev.swarm.cli.client.command.framework.InterruptHook;
import dev.swarm.cli.client.command.stack.StackPlanCommand;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.compose.takeover.ProjectAdoption;
import dev.swarm.compose.takeover.ProjectEjection;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Implements {@code swarm compose up --adopt} and {@code swarm compose eject}. */
public final class ComposeTakeoverCommands {
  private ComposeTakeoverCommands() {}

  /** Runs a deploy that replaces Docker Compose's containers, or only shows its plan. */
  static int adopt(ComposeInvocation compose, ProjectDeploy deploy, RemoteProjectCluster builder)
      throws IOException {
    CommandContext context = compose.context();
    ProjectAdoption adoption =
        new ProjectAdoption(
            deploy, new RemoteTakeoverCluster(compose, deploy.request().getStack()));
    if (compose.flags().on("dry-run")) {
      show(context, adoption.notes(), deploy.warnings());
      show(context, deploy.planNotes(), List.of());
      return StackPlanCommand.print(context, deploy.request(), deploy.plan(), compose.flags());
    }
    DeployRequest request;
    try {
      request = adoption.prepare();
    } catch (ComposeError e) {
      builder.printWithheld();
      throw e;
    }
    show(context, deploy.mountNotes(), deploy.warnings());
    show(context, adoption.notes(), deploy.plan().getWarningsList());
    confirm(compose, "Stop Docker Compose's containers, and start the tasks?");

    return interruptibly(
        context,
        adoption::cancel,
        "Undoing the adoption...",
        () -> {
          DeployResponse response = adoption.run(request);
          show(
              context,
              List.of(
                  "Project %s runs in the swarm. 'swarm compose eject' returns it to Docker Compose."
                      .formatted(request.getStack())),
              response.getWarningsList().stream()
                  .filter(each -> !deploy.plan().getWarningsList().contains(each))
                  .toList());
        });
  }

  private interface Takeover {
    void run() throws IOException;
  }

  /** Ctrl-C or a lost terminal must not leave the project stopped. Returns the exit code. */
  private static int interruptibly(
      CommandContext context, Runnable cancel, String message, Takeover takeover) {
    CompletableFuture<Integer> code = new CompletableFuture<>();
    Supplier<String> onInterrupt =
        () -> {
          cancel.run();
          return "\n" + message + "\n";
        };
    try (InterruptHook _ = InterruptHook.install(context.out(), onInterrupt, code::join)) {
      takeover.run();
      code.complete(0);
    } catch (IOException e) {
      context.warn(Printable.lines(Reason.of(e)));
    } finally {
      code.complete(1);
    }
    return code.join();
  }

  public static Command eject() {
    return Command.of(
        "compose eject",
        "",
        0,
        0,
        "Return a project and its data to Docker Compose on this node",
        ComposeInvocation.flags(
            List.of(
                Flag.toggle("dry-run", "Only print the plan"),
                ComposeInvocation.timeoutFlag(),
                Flag.toggle("yes", "Do not ask"))),
        (context, flags, _) -> {
          ComposeInvocation compose = new ComposeInvocation(context, flags);
          ComposeFile file = compose.read(_ -> {});
          String stack = ComposeInvocation.nameOf(file);
          ProjectEjection ejection =
              new ProjectEjection(
                  file.contents(), stack, new RemoteTakeoverCluster(compose, stack));
          show(context, ejection.notes(), List.of());
          if (flags.on("dry-run")) {
            return 0;
          }
          confirm(compose, "Stop the project?");
          String next =
              "Now start the project with 'docker compose up -d'. Do not run 'docker compose down'"
                  + " before that: it detaches anonymous volumes.";
          return interruptibly(
              context,
              ejection::cancel,
              "Undoing the eject, or finishing its last steps...",
              () -> show(context, List.of(next), ejection.run()));
        });
  }

  private static void show(CommandContext context, List<String> notes, List<String> warnings) {
    notes.forEach(note -> context.line(Printable.of(note)));
    warnings.forEach(warning -> context.warn(Printable.lines(warning)));
  }

  private static void confirm(ComposeInvocation compose, String question) throws IOException {
    if (!compose.flags().on("yes") && !ConfirmationPrompt.confirm(compose.context(), question)) {
      throw new IOException("cancelled: the project runs as before; in a script, pass --yes");
    }
  }
}
