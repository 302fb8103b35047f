package dev.swarm.cli.client.command.compose;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.compose.YamlValue.Mapping;
import dev.swarm.cli.client.command.compose.YamlValue.Scalar;
import dev.swarm.cli.client.command.spec.FlagValueParsers;
import dev.swarm.cli.client.command.spec.JsonFieldEditor;
import dev.swarm.cli.http.Json;
import dev.swarm.core.deploy.StackNamespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;

/** Converts a Compose service to a ContainerSpec, except for its mounts, secrets and configs. */
final class ComposeContainerSpecConverter {
  private static final Map<String, String> TEXTS =
      Map.of(
          "hostname", "Hostname",
          "working_dir", "Dir",
          "user", "User",
          "stop_signal", "StopSignal",
          "isolation", "Isolation");

  private static final Map<String, String> SWITCHES =
      Map.of("tty", "TTY", "stdin_open", "OpenStdin", "read_only", "ReadOnly");

  private ComposeContainerSpecConverter() {}

  static ObjectNode container(Mapping service, StackNamespace stackNamespace) {
    ObjectNode container = Json.object();
    container.put("Image", service.text("image").orElse(""));
    stackNamespace.label(container, service.map("labels"));
    JsonFieldEditor.setStrings(container, "Command", service.texts("entrypoint"));
    JsonFieldEditor.setStrings(container, "Args", service.texts("command"));
    JsonFieldEditor.setStrings(container, "Env", environment(service.child("environment")));
    new TreeMap<>(TEXTS)
        .forEach((key, field) -> service.text(key).ifPresent(t -> container.put(field, t)));
    new TreeMap<>(SWITCHES)
        .forEach(
            (key, field) -> {
              if (service.on(key)) {
                container.put(field, true);
              }
            });
    JsonFieldEditor.setStrings(container, "Groups", service.texts("group_add"));
    service.get("init").ifPresent(init -> container.put("Init", service.on("init")));
    service.number("oom_score_adj").ifPresent(score -> container.put("OomScoreAdj", score));
    ComposeDeployConverter.duration(service, "stop_grace_period", container, "StopGracePeriod");
    health(service, container);
    JsonFieldEditor.setStrings(
        container,
        "Hosts",
        service.texts("extra_hosts").stream().map(ComposeContainerSpecConverter::host).toList());
    dns(service, container);
    // Always write Privileges, with explicit nulls for the unset fields.
    container.putObject("Privileges").putNull("CredentialSpec").putNull("SELinuxContext");
    JsonFieldEditor.setMap(container, "Sysctls", service.map("sysctls"));
    capabilities(service, container);
    JsonFieldEditor.setItems(container, "Ulimits", ulimits(service.child("ulimits")));
    return container;
  }

  static List<String> environment(Mapping environment) {
    List<String> variables = new ArrayList<>();
    environment
        .entries()
        .forEach(
            (name, yamlValue) ->
                variables.add(
                    YamlValue.isNull(yamlValue) ? name : name + "=" + ((Scalar) yamlValue).text()));
    variables.sort(null);
    return variables;
  }

  /**
   * Converts an {@code extra_hosts} entry, {@code name:address}, to the API's {@code "address
   * name"}.
   */
  private static String host(String text) {
    int colon = text.indexOf(':');
    return text.substring(colon + 1) + " " + text.substring(0, colon);
  }

  private static void dns(Mapping service, ObjectNode container) {
    ObjectNode dns = Json.object();
    JsonFieldEditor.setStrings(dns, "Nameservers", service.texts("dns"));
    JsonFieldEditor.setStrings(dns, "Search", service.texts("dns_search"));
    JsonFieldEditor.setStrings(dns, "Options", service.texts("dns_opt"));
    if (!dns.isEmpty()) {
      container.set("DNSConfig", dns);
    }
  }

  private static void health(Mapping service, ObjectNode container) {
    if (service.get("healthcheck").isEmpty()) {
      return;
    }
    Mapping check = service.child("healthcheck");
    ObjectNode health = container.putObject("Healthcheck");
    if (check.on("disable")) {
      if (!check.items("test").isEmpty()) {
        throw check.place().error("test and disable can't be set at the same time");
      }
      health.putArray("Test").add("NONE");
      return;
    }
    JsonFieldEditor.setStrings(health, "Test", check.texts("test"));
    ComposeDeployConverter.duration(check, "interval", health, "Interval");
    ComposeDeployConverter.duration(check, "timeout", health, "Timeout");
    ComposeDeployConverter.duration(check, "start_period", health, "StartPeriod");
    ComposeDeployConverter.duration(check, "start_interval", health, "StartInterval");
    check.number("retries").ifPresent(retries -> health.put("Retries", retries));
  }

  private static void capabilities(Mapping service, ObjectNode container) {
    NavigableSet<String> added = FlagValueParsers.capabilities(service.texts("cap_add"));
    NavigableSet<String> dropped = FlagValueParsers.capabilities(service.texts("cap_drop"));
    dropped.removeIf(added::contains);
    JsonFieldEditor.setStrings(container, "CapabilityAdd", allOr(added));
    JsonFieldEditor.setStrings(container, "CapabilityDrop", allOr(dropped));
  }

  private static List<String> allOr(NavigableSet<String> capabilities) {
    return capabilities.contains("ALL") ? List.of("ALL") : List.copyOf(capabilities);
  }

  private static List<ObjectNode> ulimits(Mapping ulimits) {
    List<ObjectNode> limits = new ArrayList<>();
    new TreeMap<>(ulimits.entries())
        .forEach(
            (name, yamlValue) -> {
              long soft;
              long hard;
              if (yamlValue instanceof Mapping both) {
                soft = both.number("soft").orElse(0L);
                hard = both.number("hard").orElse(0L);
              } else {
                soft = Long.parseLong(((Scalar) yamlValue).text());
                hard = soft;
              }
              limits.add(Json.object().put("Name", name).put("Hard", hard).put("Soft", soft));
            });
    return limits;
  }
}
