package dev.swarm.cli.client.command.service;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.InterruptHook;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Blocks a command such as {@code service update} until its services have converged or failed. */
public final class ServiceWaiter {
  /**
   * A service to wait for.
   *
   * @param name the service's name as the user gave it
   */
  public record Watched(String name, ServiceProgressRequest request) {
    /** Describes a service that was changed from version {@code since}; 0 for a new service. */
    public static Watched changed(String id, String name, long since) {
      return new Watched(
          name, ServiceProgressRequest.newBuilder().setServiceId(id).setSince(since).build());
    }

    static Watched rolledBack(String id, String name) {
      return new Watched(
          name,
          ServiceProgressRequest.newBuilder().setServiceId(id).setExpectsRollback(true).build());
    }
  }

  private ServiceWaiter() {}

  /** Waits until {@link #await} would end for one of the services, and returns its index. */
  public static int awaitFirst(CommandContext context, List<Watched> services) throws IOException {
    DaemonPoller poller = new DaemonPoller(context, "services");
    ServiceProgressReader reader = new ServiceProgressReader(context, poller);
    ServiceProgressPrinter printer = new ServiceProgressPrinter(context, true, false);
    while (true) {
      for (int index = 0; index < services.size(); index++) {
        Watched service = services.get(index);
        ServiceProgress progress = reader.read(service.request()).orElse(null);
        if (progress == null
            || progress.getProgress().getState() != Progress.State.WAITING
            || progress.getAwaitsUser()) {
          return index;
        }
        printer.show(progress.toBuilder().setName(service.name()).build(), false);
      }
      poller.pause();
    }
  }

  /** Shows the services' progress, and returns the exit code: 1 if a service failed. */
  public static int await(CommandContext context, List<Watched> services, boolean quiet)
      throws IOException {
    DaemonPoller poller = new DaemonPoller(context, "services");
    ServiceProgressReader reader = new ServiceProgressReader(context, poller);
    ServiceProgressPrinter printer = new ServiceProgressPrinter(context, quiet, false);
    List<Watched> open = new CopyOnWriteArrayList<>(services); // the interrupt hook reads it
    int code = 0;
    try (InterruptHook _ = InterruptHook.install(context.out(), () -> interruptMessage(open))) {
      while (!open.isEmpty()) {
        for (Watched service : List.copyOf(open)) {
          ServiceProgress progress =
              reader
                  .read(service.request())
                  .orElseGet(() ->
                      ServiceConvergence.ofRemoved(
                          service.request().getServiceId(), service.name()));
          printer.show(progress.toBuilder().setName(service.name()).build(), services.size() == 1);
          Progress.State state = progress.getProgress().getState();
          if (state != Progress.State.WAITING || progress.getAwaitsUser()) {
            code |= state == Progress.State.DONE || progress.getAwaitsUser() ? 0 : 1;
            open.remove(service);
          }
        }
        if (!open.isEmpty()) {
          poller.pause();
        }
      }
    }
    return code;
  }

  static String interruptMessage(List<Watched> open) {
    return open.stream()
        .map(service ->
            "Service "
                + service.name()
                + " continues in the background; run 'swarm service ps "
                + service.name()
                + "' to check its progress.\n")
        .collect(Collectors.joining("", "\n", ""));
  }
}
