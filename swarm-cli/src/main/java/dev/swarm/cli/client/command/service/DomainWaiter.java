package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ProxyJsonMappings;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.progress.DomainProgress;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ProxyStatus;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Prints a domain's URL once the proxy serves it, or else the reason. */
public final class DomainWaiter {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private DomainWaiter() {}

  /**
   * Waits for the domains of deployed services. A failed domain does not fail the deploy. A {@code
   * quiet} wait prints only warnings.
   */
  public static void awaitRoutes(CommandContext context, List<ServiceSpec> services, boolean quiet)
      throws IOException {
    List<String> domains =
        services.stream()
            .flatMap(spec -> DomainRoute.of(spec).stream())
            .map(DomainRoute::domain)
            .distinct()
            .sorted()
            .toList();
    try {
      if (!domains.isEmpty() && status(context).hasSettings()) {
        var _ = await(context, domains, false, quiet);
      }
    } catch (DaemonErrorException e) {
      context.warn("cannot check the domains: " + e.getMessage());
    }
  }

  /**
   * Returns whether all domains are served; with {@code renewal}, with their latest certificates.
   */
  public static boolean await(CommandContext context, List<String> domains, boolean renewal)
      throws IOException {
    return await(context, domains, renewal, false);
  }

  private static boolean await(
      CommandContext context, List<String> domains, boolean renewal, boolean quiet)
      throws IOException {
    DaemonPoller poller = new DaemonPoller(context, "the domains");
    Instant end = poller.now().plus(LIMIT);
    List<String> open = new ArrayList<>(domains);
    ProgressDisplay display = ProgressDisplay.of(context, quiet);
    boolean served = true;
    while (true) {
      ProxyStatus status = poller.retry(() -> status(context));
      for (String domain : List.copyOf(open)) {
        Progress progress = DomainProgress.of(status, domain, renewal);
        String message = Printable.of(progress.getMessage());
        if (progress.getState() == Progress.State.WAITING && poller.now().isBefore(end)) {
          display.show(ProgressDisplay.Line.plain(domain, message));
          continue;
        }
        open.remove(domain);
        display = ProgressDisplay.of(context, quiet); // the old one would draw over the next line
        if (progress.getState() != Progress.State.DONE) {
          served = false;
        } else if (!quiet) {
          context.line("https://" + domain);
        }
        if (!message.isEmpty()) {
          context.warn("%s: %s; see 'swarm proxy ls'".formatted(domain, message));
        }
      }
      if (open.isEmpty()) {
        return served;
      }
      poller.pause();
    }
  }

  /** Waits until every new request gets the domain's latest routes or maintenance page. */
  public static void awaitRoutes(CommandContext context, String domain) throws IOException {
    DaemonPoller poller = new DaemonPoller(context, "the proxy");
    Instant end = poller.now().plus(LIMIT);
    ProgressDisplay display = ProgressDisplay.of(context, false);
    while (true) {
      Progress progress = DomainProgress.ofRoutes(poller.retry(() -> status(context)), domain);
      String message = Printable.of(progress.getMessage());
      if (progress.getState() == Progress.State.DONE) {
        return;
      }
      if (progress.getState() != Progress.State.WAITING || poller.now().isAfter(end)) {
        throw new IOException(
            "the change of %s is stored, but does not apply on every node yet: %s"
                .formatted(domain, message));
      }
      display.show(ProgressDisplay.Line.plain(domain, message));
      poller.pause();
    }
  }

  private static ProxyStatus status(CommandContext context) throws IOException {
    return ProxyJsonMappings.STATUS.readResponse(
        ProxyStatus.class, context.api().get(RequestTarget.of("swarm", "proxy")));
  }
}
