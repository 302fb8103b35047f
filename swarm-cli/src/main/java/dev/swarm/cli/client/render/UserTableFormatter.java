package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the output of {@code swarm user ls}. */
public final class UserTableFormatter {
  private static final String DEFAULT_FORMAT =
      "table {{.Name}}\t{{.Role}}\t{{.Stacks}}\t{{.Networks}}\t{{.Expires}}\t{{.Grants}}";

  private UserTableFormatter() {}

  /** Formats the users as a table, or with the {@code --format} value if it is not empty. */
  public static String render(JsonNode users, String format, Instant now) {
    Map<String, String> heads = new LinkedHashMap<>();
    for (String column : List.of("Name", "Role", "Stacks", "Networks", "Expires", "Grants")) {
      heads.put(column, column.toUpperCase(Locale.ROOT));
    }
    return new ListFormatter(DEFAULT_FORMAT, heads)
        .render(format, users.valueStream().map(user -> row(user, now)).toList());
  }

  private static String expires(JsonNode at, Instant now) {
    return at.isTextual() && TableValueFormatter.time(at).equals(Instant.EPOCH)
        ? "revoked"
        : JoinTokenTableFormatter.expires(at, now);
  }

  private static JsonNode row(JsonNode user, Instant now) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("Name", user.path("Name").asText());
    fields.put("Role", user.path("Role").asText());
    for (String list : List.of("Stacks", "Networks")) {
      fields.put(list, String.join(",", TableValueFormatter.texts(user.path(list))));
    }
    fields.put("Expires", expires(user.path("ExpiresAt"), now));
    fields.put(
        "Grants",
        Stream.of(
                grants("secret", user.path("Secrets")),
                grants("config", user.path("Configs")),
                grants("volume", user.path("Volumes")),
                grants("setting", user.path("Settings")),
                grants("delete-volumes", user.path("DeleteVolumes")))
            .flatMap(kind -> kind)
            .collect(Collectors.joining(",")));
    return ListFormatter.row(fields);
  }

  private static Stream<String> grants(String flag, JsonNode names) {
    return names.valueStream().map(name -> flag + ":" + name.asText());
  }
}
