package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.service.ConvergenceWaiter.WatchedService;
import dev.swarm.cli.client.command.service.ServiceGroupWaiter;
import dev.swarm.cli.client.command.service.WaitOptions;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.text.DurationParser;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Waits for a stack's services after a deploy or a rollback. All waits of one instance share one
 * {@code --timeout}, which starts with the first wait.
 */
final class StackWaiter {
  private final CommandContext commandContext;
  private final ParsedFlags parsedFlags;
  private final Optional<Long> timeoutNanos;
  private Optional<WaitOptions.Deadline> deadline = Optional.empty();

  private StackWaiter(CommandContext commandContext, ParsedFlags parsedFlags) {
    this.commandContext = commandContext;
    this.parsedFlags = parsedFlags;
    this.timeoutNanos =
        parsedFlags.value("timeout", DurationParser::parseNanos).filter(nanos -> nanos > 0);
  }

  static List<Flag> flags() {
    return List.of(
        Flag.toggle("detach", "Do not wait for the stack's services to converge").withLetter('d'),
        Flag.toggle("quiet", "Wait without showing progress").withLetter('q'),
        Flag.value(
            "timeout", "duration", "Fail if the services have not converged after this time"));
  }

  /** Validates the flags, so call it before changing the cluster. */
  static StackWaiter of(CommandContext commandContext, ParsedFlags parsedFlags) {
    StackWaiter waiter = new StackWaiter(commandContext, parsedFlags);
    if (parsedFlags.on("detach")) {
      if (waiter.isOn("rollback-on-failure")) {
        throw UsageError.conflict("--rollback-on-failure conflicts with --detach");
      }
      // An ordered deploy waits for dependencies even with --detach.
      if (waiter.timeoutNanos.isPresent() && !waiter.isOn("ordered")) {
        throw UsageError.conflict("--timeout conflicts with --detach");
      }
    }
    return waiter;
  }

  /** Waits unless {@code --detach} is given, and returns the command's exit code. */
  int await(List<WatchedService> services) throws IOException {
    return parsedFlags.on("detach") || await(services, false, false).isEmpty() ? 0 : 1;
  }

  /** Waits for the last services of a deploy, and returns the error messages of failed services. */
  List<String> awaitDeployed(List<WatchedService> services) throws IOException {
    return parsedFlags.on("detach")
        ? List.of()
        : await(services, isOn("rollback-on-failure"), failsOnCrashLoop());
  }

  /** Waits for services that others depend on, until the first one fails. */
  List<String> awaitDependencies(List<WatchedService> services) throws IOException {
    return await(services, true, failsOnCrashLoop());
  }

  /**
   * A new service has no update that could fail, so without a timeout only its restarts can trigger
   * a rollback. With a timeout, it may crash until then, for example while its database starts.
   */
  private boolean failsOnCrashLoop() {
    return isOn("rollback-on-failure") && timeoutNanos.isEmpty();
  }

  private List<String> await(
      List<WatchedService> services, boolean hasNextStep, boolean failsOnCrashLoop)
      throws IOException {
    if (deadline.isEmpty()) {
      long now = commandContext.clientEnvironment().sleeper().nanoTime();
      deadline =
          timeoutNanos.map(
              nanos -> new WaitOptions.Deadline(now + nanos, parsedFlags.text("timeout")));
    }
    return ServiceGroupWaiter.await(
        commandContext,
        services,
        new WaitOptions(parsedFlags.on("quiet"), deadline, true, hasNextStep, failsOnCrashLoop));
  }

  private boolean isOn(String flag) {
    return parsedFlags.isDeclared(flag) && parsedFlags.on(flag);
  }
}
