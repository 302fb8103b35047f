package dev.swarm.cli.client.command.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies the secret, config and credential spec flags of {@code service update} to a container
 * spec.
 */
final class SecretAndConfigEditor {
  private static final SecretAndConfigReferenceParser.Kind SECRET =
      SecretAndConfigReferenceParser.Kind.SECRET;
  private static final SecretAndConfigReferenceParser.Kind CONFIG =
      SecretAndConfigReferenceParser.Kind.CONFIG;

  private final ParsedFlags parsedFlags;
  private final ObjectNode container;
  private final ObjectIdResolver objectIdResolver;

  SecretAndConfigEditor(
      ParsedFlags parsedFlags, ObjectNode container, ObjectIdResolver objectIdResolver) {
    this.parsedFlags = parsedFlags;
    this.container = container;
    this.objectIdResolver = objectIdResolver;
  }

  void apply() throws IOException {
    if (parsedFlags.hasAny("secret-add", "secret-rm")) {
      List<ObjectNode> added =
          parsedFlags.values("secret-add", t -> SecretAndConfigReferenceParser.parse(SECRET, t));
      Map<String, String> ids =
          added.isEmpty()
              ? Map.of()
              : objectIdResolver.secretIds(SecretAndConfigReferenceParser.names(SECRET, added));
      List<JsonNode> secrets = kept(SECRET, parsedFlags.all("secret-rm"));
      secrets.addAll(ServiceSpecBuilder.resolved(SECRET, added, ids));
      JsonFieldEditor.setItems(container, "Secrets", secrets);
    }
    if (parsedFlags.hasAny("config-add", "config-rm", "credential-spec")) {
      configs();
    }
  }

  private List<JsonNode> kept(SecretAndConfigReferenceParser.Kind kind, List<String> removed) {
    List<JsonNode> kept = new ArrayList<>();
    for (JsonNode reference :
        JsonFieldEditor.items(container, kind == SECRET ? "Secrets" : "Configs")) {
      boolean isFile = !reference.has("Runtime");
      if (!isFile || !removed.contains(reference.path(kind.nameField()).asText())) {
        kept.add(reference);
      }
    }
    return kept;
  }

  private void configs() throws IOException {
    List<JsonNode> configs = kept(CONFIG, parsedFlags.all("config-rm"));
    List<ObjectNode> added =
        new ArrayList<>(
            parsedFlags.values("config-add", t -> SecretAndConfigReferenceParser.parse(CONFIG, t)));
    Optional<ObjectNode> credential =
        parsedFlags.value("credential-spec", FlagValueParsers::credentialSpec);
    String wanted = credential.map(spec -> spec.path("Config").asText()).orElse("");
    if (credential.isPresent()) {
      configs.removeIf(config -> config.has("Runtime"));
      if (!wanted.isEmpty()) {
        added.add(ServiceSpecBuilder.runtimeConfig(wanted));
      }
    }
    Map<String, String> ids =
        added.isEmpty()
            ? Map.of()
            : objectIdResolver.configIds(SecretAndConfigReferenceParser.names(CONFIG, added));
    configs.addAll(ServiceSpecBuilder.resolved(CONFIG, added, ids));
    JsonFieldEditor.setItems(container, "Configs", configs);
    credential.ifPresent(spec -> credential(spec, ids));
  }

  private void credential(ObjectNode spec, Map<String, String> ids) {
    if (spec.isEmpty()) {
      if (container.path("Privileges") instanceof ObjectNode privileges) {
        privileges.remove("CredentialSpec");
      }
      return;
    }
    if (spec.has("Config")) {
      String name = spec.path("Config").asText();
      spec.put("Config", ids.getOrDefault(name, name));
    }
    JsonFieldEditor.child(container, "Privileges").set("CredentialSpec", spec);
  }
}
