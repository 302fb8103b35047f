package dev.swarm.cli.client.command.system;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.service.DomainWaiter;
import dev.swarm.cli.json.ProxyJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.v1.MaintenancePageRequest;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm proxy maintenance}. */
public final class ProxyMaintenanceCommand {
  private ProxyMaintenanceCommand() {}

  public static Command command() {
    return Command.of(
        "proxy maintenance",
        "DOMAIN",
        1,
        1,
        "Answer a domain's requests with 503 and a page, while its services run",
        List.of(
            Flag.value("message", "string", "Plain text for the page, which anyone can read"),
            Flag.toggle("off", "Send the requests to the services again")),
        (context, flags, operands) -> run(context, flags, operands.getFirst()));
  }

  private static int run(CommandContext context, ParsedFlags flags, String domain)
      throws IOException {
    context.require(ClusterFeature.MAINTENANCE_PAGES);
    MaintenancePageRequest request =
        MaintenancePageRequest.newBuilder()
            .setDomain(domain)
            .setMessage(flags.text("message"))
            .setOff(flags.on("off"))
            .build();
    var _ =
        ProxyCommands.post(context, "maintenance", ProxyJsonMappings.MAINTENANCE.write(request));
    DomainWaiter.awaitRoutes(context, domain);
    context.line(
        "The maintenance page of %s is %s.".formatted(domain, request.getOff() ? "off" : "on"));
    return 0;
  }
}
