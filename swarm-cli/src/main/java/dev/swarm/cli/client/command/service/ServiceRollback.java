package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.command.framework.VersionedEdit;
import dev.swarm.cli.client.command.spec.ServiceFlags;
import dev.swarm.cli.http.DaemonRejection;
import dev.swarm.cli.http.Target;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm service rollback}. */
public final class ServiceRollback {
  private ServiceRollback() {}

  public static Command command() {
    return Command.of(
        "service rollback",
        "SERVICE",
        1,
        1,
        "Roll back a service to its previous specification",
        ServiceFlags.waiting(),
        ServiceRollback::run);
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    String reference = operands.getFirst();
    return rollback(context, flags, reference, context.service(reference));
  }

  static int rollback(Context context, Flags flags, String reference, JsonNode service)
      throws IOException {
    Target target = ServiceUpdate.target(service).with("rollback", "previous");
    try {
      context.warn(context.api().post(target, service.path("Spec")));
    } catch (DaemonRejection e) {
      // Do not retry: after a concurrent update, the previous spec is a different one.
      throw VersionedEdit.changedByOthers("service " + reference, e);
    }
    context.line(reference);
    return ServiceUpdate.wait(
        context, flags, new Convergence.Watched(service.path("ID").asText(), reference));
  }
}
