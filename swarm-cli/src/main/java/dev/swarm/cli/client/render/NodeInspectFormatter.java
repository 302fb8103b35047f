package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Formats the output of {@code swarm node inspect --pretty}. */
public final class NodeInspectFormatter {
  private static final long NANOS_PER_CPU = 1_000_000_000;

  private NodeInspectFormatter() {}

  public static String render(JsonNode node) {
    TerminalTextBuilder terminalTextBuilder = new TerminalTextBuilder();
    JsonNode spec = node.path("Spec");
    JsonNode description = node.path("Description");
    terminalTextBuilder
        .line("ID:\t\t\t" + node.path("ID").asText())
        .lineIf("Name:\t\t\t", spec.path("Name"))
        .map("Labels:", spec.path("Labels"), " - ", "=")
        .line("Hostname:              \t" + description.path("Hostname").asText())
        .line(
            "Joined at:             \t"
                + TableValueFormatter.timestamp(node.path("CreatedAt").asText()));
    status(terminalTextBuilder, node);
    manager(terminalTextBuilder, node.path("ManagerStatus"));
    JsonNode resources = description.path("Resources");
    long memory = resources.path("MemoryBytes").asLong();
    terminalTextBuilder
        .line("Platform:")
        .line(" Operating System:\t" + description.path("Platform").path("OS").asText())
        .line(" Architecture:\t\t" + description.path("Platform").path("Architecture").asText())
        .line("Resources:")
        .line(" CPUs:\t\t\t" + resources.path("NanoCPUs").asLong() / NANOS_PER_CPU)
        .line(" Memory:\t\t" + (memory == 0 ? "" : HumanReadableUnitFormatter.bytes(memory)));
    terminalTextBuilder
        .lineIf("Program:\t\t", description.path("Program"))
        .lineIf("Feature Level:\t\t", description.path("FeatureLevel"));
    engine(terminalTextBuilder, description.path("Engine"));
    tls(terminalTextBuilder, description.path("TLSInfo"));
    return terminalTextBuilder.toString();
  }

  private static void status(TerminalTextBuilder terminalTextBuilder, JsonNode node) {
    JsonNode status = node.path("Status");
    terminalTextBuilder
        .line("Status:")
        .line(" State:\t\t\t" + TableValueFormatter.capitalize(status.path("State").asText()))
        .lineIf(" Message:              \t", status.path("Message"))
        .line(
            " Availability:         \t"
                + TableValueFormatter.capitalize(node.path("Spec").path("Availability").asText()))
        .lineIf(" Address:\t\t", status.path("Addr"));
  }

  private static void manager(TerminalTextBuilder terminalTextBuilder, JsonNode manager) {
    if (manager.isObject()) {
      terminalTextBuilder
          .line("Manager Status:")
          .line(" Address:\t\t" + manager.path("Addr").asText())
          .line(
              " Raft Status:\t\t"
                  + TableValueFormatter.capitalize(manager.path("Reachability").asText()))
          .line(" Leader:\t\t" + (manager.path("Leader").asBoolean() ? "Yes" : "No"));
    }
  }

  private static void engine(TerminalTextBuilder terminalTextBuilder, JsonNode engine) {
    Map<String, List<String>> plugins = new TreeMap<>();
    for (JsonNode plugin : engine.path("Plugins")) {
      plugins
          .computeIfAbsent(plugin.path("Type").asText(), type -> new ArrayList<>())
          .add(plugin.path("Name").asText());
    }
    terminalTextBuilder.lineIf(!plugins.isEmpty(), "Plugins:");
    plugins.forEach(
        (type, names) -> terminalTextBuilder.line(" " + type + ":\t\t" + String.join(", ", names)));
    terminalTextBuilder
        .line("Engine Version:\t\t" + engine.path("EngineVersion").asText())
        .map("Engine Labels:", engine.path("Labels"), " - ", "=");
  }

  private static void tls(TerminalTextBuilder terminalTextBuilder, JsonNode tls) {
    if (tls.path("TrustRoot").asText().isEmpty()) {
      return;
    }
    terminalTextBuilder
        .line("TLS Info:")
        .line(" TrustRoot:")
        .raw(tls.path("TrustRoot").asText())
        .line(" Issuer Subject:\t" + tls.path("CertIssuerSubject").asText())
        .line(" Issuer Public Key:\t" + tls.path("CertIssuerPublicKey").asText());
  }
}
