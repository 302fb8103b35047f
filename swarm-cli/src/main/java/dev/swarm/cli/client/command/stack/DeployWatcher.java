package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.InterruptHook;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.client.command.service.DeployStepPrinter;
import dev.swarm.cli.client.command.service.ServiceProgressPrinter;
import dev.swarm.cli.client.render.TaskErrorShortener;
import dev.swarm.compose.file.ServiceDependencies;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.operation.deploy.DeployReport;
import dev.swarm.core.operation.deploy.DeployRun;
import dev.swarm.core.operation.deploy.StackCluster;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.StackSpec;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** Prints what a deploy does and waits for, until it has ended. */
public final class DeployWatcher {
  /** Returns a deploy's status after the previous one. */
  private interface Source {
    DeployStatus after(DeployStatus previous) throws IOException;
  }

  private static final int INTERRUPTED = 130;
  private static final int REASON_WIDTH_MAX = 60;

  private final CommandContext context;
  private final DaemonPoller poller;
  private final ServiceProgressPrinter printer;
  private final ProgressDisplay waits;
  private final boolean detach;
  private final boolean quiet;
  private final boolean brief;
  private final Set<String> announced = new HashSet<>();
  private final Set<String> shownWaits = new HashSet<>();
  private StackSpec deployed = StackSpec.getDefaultInstance();
  private int steps;
  private int warnings;
  private boolean awaitsUser;
  private boolean runsHere;
  private boolean untilHealthy;
  private volatile boolean submitted; // the interrupt hook reads it

  /** With {@code --detach}, a wait ends once all services have been submitted. */
  DeployWatcher(CommandContext context, ParsedFlags flags) {
    this(context, flags.on("quiet"), flags.on("detach"), false);
  }

  /** A {@code brief} watcher prints only why services wait or fail, and a rollback. */
  public DeployWatcher(CommandContext context, boolean quiet, boolean detach, boolean brief) {
    this.brief = brief;
    this.waits = ProgressDisplay.of(context, quiet || !brief);
    this.context = context;
    this.poller = new DaemonPoller(context, "the deploy");
    this.printer = new ServiceProgressPrinter(context, quiet || brief, true);
    this.detach = detach;
    this.quiet = quiet;
  }

  /** Ends the wait when the services are healthy, and leaves their monitoring to the managers. */
  public void stopWhenHealthy() {
    untilHealthy = true;
  }

  /** Shows the services of {@code spec} by their names in its Compose file. */
  void useNamesOf(StackSpec spec) {
    deployed = spec;
  }

  /** Follows a deploy that the managers run, and returns the command's exit code. */
  int follow(DeployStatus first) throws IOException {
    Deployment deploy = first.getDeployment();
    StackRequests requests = new StackRequests(context, deploy.getStack());
    // The response to a deploy request lacks the services' progress.
    DeployStatus status =
        detach && first.getSubmitted() ? first : requests.status(poller, deploy.getId());
    String message =
        "\nThe managers continue the deploy; run 'swarm stack status %1$s' to follow it, or 'swarm stack cancel %1$s' to stop it.\n"
            .formatted(deploy.getStack());
    // Ctrl-C counts as success only if all services are submitted, and no rollback can follow.
    IntSupplier code = () -> submitted && !deploy.getRollbackOnFailure() ? 0 : INTERRUPTED;
    submitted = first.getSubmitted();
    try (InterruptHook _ = InterruptHook.install(context.out(), () -> message, code)) {
      showSteps(deploy);
      return watch(status, _ -> requests.status(poller, deploy.getId()));
    }
  }

  /** Like {@link #follow}, without printing the steps that {@code seen} has done. */
  int followFrom(DeployStatus seen) throws IOException {
    steps = seen.getDeployment().getDoneCount();
    return follow(seen);
  }

  /** Whether the last wait ended because the deploy needs a promotion or a resume. */
  boolean awaitsUser() {
    return awaitsUser;
  }

  /** Runs a deploy from this client, and returns the command's exit code. */
  int run(Deployment deploy, StackCluster cluster, Function<String, Optional<StackSpec>> parts)
      throws IOException {
    runsHere = true;
    // Waits for the deploy's end, because the managers will not record its outcome.
    untilHealthy = false;
    Source next =
        previous ->
            DeployRun.advance(previous.getDeployment(), cluster, parts, poller.now()).status();
    return watch(
        next.after(
            DeployStatus.newBuilder()
                .setDeployment(deploy.toBuilder().setTimedFrom(Durations.toWire(poller.now())))
                .build()),
        next);
  }

  private int watch(DeployStatus first, Source source) throws IOException {
    for (DeployStatus status = first; ; status = source.after(status)) {
      Deployment deploy = status.getDeployment();
      submitted = status.getSubmitted();
      if (detach && submitted) {
        showSteps(deploy);
        deploy.getWarningsList().forEach(context::warn);
        return 0;
      }
      show(status);
      if (status.getProgress().getState() != Progress.State.WAITING) {
        return status.getProgress().getState() == Progress.State.DONE ? 0 : 1;
      }
      if (untilHealthy && DeployReport.onlyMonitors(status)) {
        return 0;
      }
      awaitsUser = DeployReport.awaitsUser(status);
      if (awaitsUser && runsHere && (!submitted || deploy.getRollbackOnFailure())) {
        // Only this command can take the remaining steps.
        announce(
            "Waiting for 'swarm stack promote %s', or for paused updates to be resumed. Keep this command running: it deploys the rest of the stack."
                .formatted(deploy.getStack()));
      } else if (awaitsUser) {
        context.line(
            "The deploy waits for 'swarm stack promote %1$s', or for paused updates to be resumed. 'swarm stack rollback %1$s' aborts it."
                .formatted(deploy.getStack()));
        return 0;
      }
      if (untilHealthy || (brief && !runsHere)) {
        poller.pauseBriefly();
      } else {
        poller.pause();
      }
    }
  }

  private void show(DeployStatus status) {
    Deployment deploy = status.getDeployment();
    // Shows the steps up to the last wait, then the services' progress, and then the later steps,
    // such as a late removal.
    int waited =
        deploy.getDoneList().stream()
            .map(DeployStep::getKind)
            .toList()
            .lastIndexOf(DeployStep.Kind.CONVERGE);
    deploy.getFailuresList().stream()
        .filter(_ -> deploy.getState() != Deployment.State.FAILED)
        .forEach(printer::showFailure);
    showSteps(
        waited < 0
            ? deploy
            : deploy.toBuilder()
                .clearDone()
                .addAllDone(deploy.getDoneList().subList(0, waited))
                .build());
    deploy.getPendingList().stream()
        .takeWhile(step -> step.getKind() == DeployStep.Kind.WAIT)
        .forEach(this::announce);
    boolean alone =
        deploy.getDoneList().stream()
                .filter(step -> step.getKind() == DeployStep.Kind.SERVICE)
                .map(DeployStep::getName)
                .distinct()
                .count()
            == 1;
    status.getServicesList().forEach(service -> printer.show(service, alone));
    StackNamespace stack = new StackNamespace(deploy.getStack()).withServicesOf(deployed);
    status.getServicesList().forEach(service -> showWait(stack, service));
    showSteps(deploy);
    deploy.getFailuresList().forEach(printer::showFailure);
    deploy.getWarningsList().stream().skip(warnings).map(Printable::lines).forEach(context::warn);
    warnings = deploy.getWarningsCount();
    if (deploy.getState() == Deployment.State.SUPERSEDED) {
      context.warn(status.getProgress().getMessage());
    }
  }

  private void showSteps(Deployment deploy) {
    for (DeployStep step : deploy.getDoneList().stream().skip(steps).toList()) {
      if (step.getKind() == DeployStep.Kind.WAIT) {
        announce(step);
      }
      if (!brief || step.getKind() == DeployStep.Kind.RESTORE) {
        DeployStepPrinter.print(context, deploy.getStack(), step);
      }
      steps++;
    }
  }

  /**
   * Shows why a service is waiting. A terminal shows every service that is not done. Other output,
   * such as a CI log, shows only those that are blocked or held.
   */
  private void showWait(StackNamespace stack, ServiceProgress service) {
    String name = stack.descope(service.getName());
    boolean ready =
        service.getProgress().getState() == Progress.State.DONE
            || (untilHealthy && service.getHealthy());
    boolean waiting = !ready && service.getProgress().getState() == Progress.State.WAITING;
    boolean terminal = context.clientEnvironment().terminal();
    if (waiting && (terminal || service.getBlocked() || service.getHeld())) {
      shownWaits.add(name);
      String reason =
          service.hasStableIn()
              ? "checking that it keeps running"
              : service.getProgress().getMessage();
      waits.show(
          ProgressDisplay.Line.plain(
              name,
              "waiting: "
                  + (terminal ? TaskErrorShortener.shorten(reason, REASON_WIDTH_MAX) : reason)));
    } else if (ready && shownWaits.contains(name)) {
      waits.show(ProgressDisplay.Line.plain(name, "ready"));
    }
  }

  private void announce(DeployStep wait) {
    if (brief) {
      return;
    }
    announce(
        "Waiting for "
            + wait.getName()
            + " ("
            + ServiceDependencies.condition(wait.getGoal())
            + ")");
  }

  private void announce(String line) {
    if (announced.add(line)) {
      context.line(line);
    }
  }

  /** Whether the command has waited for the end of the deploy. */
  boolean hasWaited() {
    return !detach && !awaitsUser;
  }

  boolean isQuiet() {
    return quiet;
  }
}
