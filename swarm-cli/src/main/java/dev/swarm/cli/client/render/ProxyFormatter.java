package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/** Formats the proxy's domains. */
public final class ProxyFormatter {
  private ProxyFormatter() {}

  public static String table(JsonNode status) {
    TerminalTextBuilder text =
        new TerminalTextBuilder()
            .line("DOMAIN\tSERVICE\tSTATUS\tEXPIRES\tNEXT ORDER\tERROR\tRULES");
    for (JsonNode domain : status.path("Domains")) {
      String state =
          switch (domain.path("State").asText()) {
            case "serving" -> "Serving";
            case "failed" -> "Failed";
            default -> status.hasNonNull("Settings") ? "Pending" : "Proxy disabled";
          };
      for (JsonNode backend : domain.path("Backends")) {
        text.line(
            String.join(
                "\t",
                domain.path("Name").asText() + backend.path("Path").asText(),
                backend.path("Service").asText() + ":" + backend.path("Port").asInt(),
                state.equals("Serving") ? servedState(domain, backend) : state,
                TableValueFormatter.toSecond(domain.path("ExpiresAt"), "-"),
                TableValueFormatter.toSecond(domain.path("NextOrderAt"), "-"),
                domain.path("Error").asText().replace('\t', ' '),
                rules(backend)));
      }
    }
    TerminalTextBuilder notes = new TerminalTextBuilder();
    for (JsonNode domain : status.path("Domains")) {
      if (domain.hasNonNull("Maintenance")) {
        String message = domain.at("/Maintenance/Message").asText().replaceAll("\\s+", " ");
        notes.line(
            "%s is in maintenance%s"
                .formatted(domain.path("Name").asText(), message.isEmpty() ? "." : ": " + message));
      }
    }
    for (JsonNode route : status.path("ClosedRoutes")) {
      notes.line(
          "%s answers 404, because service %s protected it. To release it, run '%s'."
              .formatted(
                  route.path("Address").asText(),
                  route.path("Service").asText(),
                  route.path("Release").asText()));
    }
    return ColumnAligner.align(text.toString()) + notes;
  }

  private static String servedState(JsonNode domain, JsonNode backend) {
    if (domain.hasNonNull("Maintenance")) {
      return "Maintenance";
    }
    return backend.path("Stopped").asBoolean() ? "Stopped" : "Serving";
  }

  private static String rules(JsonNode backend) {
    List<String> rules = new ArrayList<>();
    backend.path("Allow").forEach(subnets -> rules.add("allow " + subnets.asText()));
    if (backend.path("Password").asBoolean()) {
      rules.add("basic-auth");
    }
    backend.path("ForwardAuth").forEach(service -> rules.add("forward-auth " + service.asText()));
    String redirect = backend.path("Redirect").asText();
    if (!redirect.isEmpty()) {
      boolean pending = backend.path("RedirectPending").asBoolean();
      rules.add("redirect " + redirect + (pending ? " (waits for its certificate)" : ""));
    }
    return String.join("; ", rules);
  }
}
