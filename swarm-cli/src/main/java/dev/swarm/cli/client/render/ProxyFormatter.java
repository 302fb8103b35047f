package dev.swarm.cli.client.render;

import com.google.protobuf.Timestamp;
import dev.swarm.v1.ClosedRoute;
import dev.swarm.v1.DomainBackend;
import dev.swarm.v1.DomainStatus;
import dev.swarm.v1.ProxyStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Formats the proxy's domains. */
public final class ProxyFormatter {
  private ProxyFormatter() {}

  public static String table(ProxyStatus status) {
    TerminalTextBuilder text =
        new TerminalTextBuilder()
            .line("DOMAIN\tSERVICE\tSTATUS\tEXPIRES\tNEXT ORDER\tERROR\tRULES");
    for (DomainStatus domain : status.getDomainsList()) {
      String state =
          switch (domain.getState()) {
            case SERVING -> "Serving";
            case FAILED -> "Failed";
            case PENDING, UNRECOGNIZED -> status.hasSettings() ? "Pending" : "Proxy disabled";
          };
      for (DomainBackend backend : domain.getBackendsList()) {
        text.line(
            String.join(
                "\t",
                domain.getName() + backend.getPath(),
                backend.getService() + ":" + backend.getPort(),
                backend.getStopped() && domain.getState() == DomainStatus.State.SERVING
                    ? "Stopped"
                    : state,
                time(domain.getExpiresAt()),
                time(domain.getNextOrderAt()),
                domain.getError().replace('\t', ' '),
                rules(backend)));
      }
    }
    TerminalTextBuilder closed = new TerminalTextBuilder();
    for (ClosedRoute route : status.getClosedRoutesList()) {
      closed.line(
          "%s answers 404, because service %s protected it. To release it, run '%s'."
              .formatted(route.getAddress(), route.getService(), route.getRelease()));
    }
    return ColumnAligner.align(text.toString()) + closed;
  }

  private static String rules(DomainBackend backend) {
    List<String> rules = new ArrayList<>();
    backend.getAllowList().forEach(subnets -> rules.add("allow " + subnets));
    if (backend.getPassword()) {
      rules.add("basic-auth");
    }
    backend.getForwardAuthList().forEach(service -> rules.add("forward-auth " + service));
    if (!backend.getRedirect().isEmpty()) {
      rules.add(
          "redirect "
              + backend.getRedirect()
              + (backend.getRedirectPending() ? " (waits for its certificate)" : ""));
    }
    return String.join("; ", rules);
  }

  private static String time(Timestamp time) {
    return time.getSeconds() == 0 ? "-" : Instant.ofEpochSecond(time.getSeconds()).toString();
  }
}
