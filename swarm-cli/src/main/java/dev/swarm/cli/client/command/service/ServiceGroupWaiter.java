package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.InterruptHook;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.client.command.service.ConvergenceWaiter.WatchedService;
import dev.swarm.cli.terminal.Sleeper;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Polls several services in turn until each has reached its goal or failed. */
public final class ServiceGroupWaiter {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final CommandContext commandContext;
  private final WaitOptions options;
  private final List<ConvergenceWaiter> open = new ArrayList<>();
  private final UnconvergedServiceTracker unconverged;
  private final List<String> failures = new ArrayList<>();

  private ServiceGroupWaiter(
      CommandContext commandContext, List<WatchedService> services, WaitOptions options) {
    this.commandContext = commandContext;
    this.options = options;
    this.unconverged = new UnconvergedServiceTracker(services);
    ProgressDisplay.OutputMode outputMode =
        options.quiet()
            ? ProgressDisplay.OutputMode.SILENT
            : commandContext.clientEnvironment().terminal()
                ? ProgressDisplay.OutputMode.TERMINAL
                : ProgressDisplay.OutputMode.PLAIN;
    ProgressDisplay display = new ProgressDisplay(commandContext.out(), outputMode);
    for (WatchedService service : services) {
      open.add(
          new ConvergenceWaiter(
              commandContext,
              service,
              options,
              services.size() == 1 ? display : display.of(service.name())));
    }
  }

  /**
   * Waits for the services, and prints progress and errors.
   *
   * @return the error messages that were printed, one for each service that failed
   */
  public static List<String> await(
      CommandContext commandContext, List<WatchedService> services, WaitOptions options)
      throws IOException {
    ServiceGroupWaiter waiter = new ServiceGroupWaiter(commandContext, services, options);
    if (options.hasNextStep()) {
      return waiter.poll();
    }
    try (InterruptHook _ =
        InterruptHook.install(commandContext.out(), waiter.unconverged::interruptMessage)) {
      return waiter.poll();
    }
  }

  private List<String> poll() throws IOException {
    Sleeper sleeper = commandContext.clientEnvironment().sleeper();
    while (true) {
      ActiveNodeCache nodes = new ActiveNodeCache(commandContext);
      Optional<WaitOptions.Deadline> missed =
          options.deadline().filter(deadline -> sleeper.nanoTime() - deadline.nanoTime() >= 0);
      for (ConvergenceWaiter each : List.copyOf(open)) {
        if (each.step(nodes).isPresent()) {
          close(each);
        } else if (missed.isPresent()) {
          each.timeOut(missed.get().limit());
          close(each);
        }
      }
      if (open.isEmpty() || (options.hasNextStep() && !failures.isEmpty())) {
        return List.copyOf(failures);
      }
      try {
        sleeper.sleep(POLL_INTERVAL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for services");
      }
    }
  }

  private void close(ConvergenceWaiter waiter) {
    waiter.failure().ifPresent(failures::add);
    open.remove(waiter);
    unconverged.ended(waiter.service());
  }
}
