package dev.swarm.cli.client.command.system;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.service.DomainWaiter;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.client.render.ProxyFormatter;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ProxyJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.progress.DomainProgress;
import dev.swarm.v1.ProxyStatus;
import dev.swarm.v1.UpdateDomainRequest;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Implements {@code swarm proxy}. */
public final class ProxyCommands {

  private ProxyCommands() {}

  static ProxyStatus post(CommandContext context, String operation, @Nullable JsonNode body)
      throws IOException {
    return ProxyJsonMappings.STATUS.readResponse(
        ProxyStatus.class, context.api().post(RequestTarget.of("swarm", "proxy", operation), body));
  }

  public static Command disable() {
    return Command.of(
        "proxy disable",
        "",
        0,
        0,
        "Remove the proxy, and keep the certificates",
        List.of(),
        (context, _, _) -> {
          var _ = post(context, "disable", null);
          context.line("The proxy is disabled.");
          return 0;
        });
  }

  public static Command renew() {
    return Command.of(
        "proxy renew",
        "DOMAIN",
        1,
        1,
        "Order a certificate now, also instead of a supplied one or a wildcard",
        List.of(),
        (context, _, operands) ->
            update(context, UpdateDomainRequest.newBuilder().setDomain(operands.getFirst())));
  }

  public static Command certificate() {
    return Command.of(
        "proxy certificate",
        "DOMAIN CERTIFICATE_SECRET KEY_SECRET",
        3,
        3,
        "Serve a domain, or all domains of a wildcard, with your own certificate",
        List.of(),
        (context, _, operands) ->
            update(
                context,
                UpdateDomainRequest.newBuilder()
                    .setDomain(operands.getFirst())
                    .setCertificateSecret(operands.get(1))
                    .setKeySecret(operands.get(2))));
  }

  private static int update(CommandContext context, UpdateDomainRequest.Builder request)
      throws IOException {
    ProxyStatus status =
        post(context, "certificate", ProxyJsonMappings.UPDATE.write(request.build()));
    List<String> domains = DomainProgress.matching(status, request.getDomain());
    if (!status.hasSettings() || domains.isEmpty()) {
      context.line(
          request.getCertificateSecret().isEmpty()
              ? "The wildcard certificate is removed."
              : "The certificate is stored for when the proxy serves this domain.");
      return 0;
    }
    return DomainWaiter.await(context, domains, true) ? 0 : 1;
  }

  public static Command ls() {
    return Command.of(
        "proxy ls",
        "",
        0,
        0,
        "List the domains, with their services and certificates",
        List.of(Flag.value("format", "string", "\"json\" or a Go template")),
        (context, flags, _) -> {
          JsonNode status = context.api().get(RequestTarget.of("swarm", "proxy"));
          context.print(
              switch (flags.text("format")) {
                case "" -> ProxyFormatter.table(status);
                case "json" -> Json.text(status) + "\n";
                case String template -> InspectOutputFormatter.render(List.of(status), template);
              });
          return 0;
        });
  }
}
