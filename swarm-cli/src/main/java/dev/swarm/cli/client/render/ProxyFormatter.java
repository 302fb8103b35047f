package dev.swarm.cli.client.render;

import com.google.protobuf.Timestamp;
import dev.swarm.v1.DomainBackend;
import dev.swarm.v1.DomainStatus;
import dev.swarm.v1.ProxyStatus;
import java.time.Instant;

/** Formats the proxy's domains. */
public final class ProxyFormatter {
  private ProxyFormatter() {}

  public static String table(ProxyStatus status) {
    TerminalTextBuilder text =
        new TerminalTextBuilder().line("DOMAIN\tSERVICE\tSTATUS\tEXPIRES\tNEXT ORDER\tERROR");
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
                state,
                time(domain.getExpiresAt()),
                time(domain.getNextOrderAt()),
                domain.getError().replace('\t', ' ')));
      }
    }
    return ColumnAligner.align(text.toString());
  }

  private static String time(Timestamp time) {
    return time.getSeconds() == 0 ? "-" : Instant.ofEpochSecond(time.getSeconds()).toString();
  }
}
