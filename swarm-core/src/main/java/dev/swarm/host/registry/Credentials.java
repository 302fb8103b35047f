package dev.swarm.host.registry;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.StringJoiner;

/**
 * Credentials for one registry. Absent values are empty.
 *
 * @param server the registry's key in Docker's configuration
 * @param identityToken an OAuth refresh token, used instead of the password
 * @param registryToken a bearer token that the engine sends to the registry unchanged
 */
public record Credentials(
    String server, String username, String password, String identityToken, String registryToken) {
  /** The Engine API header that carries {@link #encoded} credentials. */
  public static final String HEADER = "X-Registry-Auth";

  boolean isEmpty() {
    return username.isEmpty() && identityToken.isEmpty() && registryToken.isEmpty();
  }

  /** The value of {@link #HEADER}: a JSON object in URL-safe Base64. */
  public String encoded() {
    StringJoiner json = new StringJoiner(",", "{", "}");
    json.add(field("username", username)).add(field("password", password));
    if (!identityToken.isEmpty()) {
      json.add(field("identitytoken", identityToken));
    }
    if (!registryToken.isEmpty()) {
      json.add(field("registrytoken", registryToken));
    }
    json.add(field("serveraddress", server));
    return Base64.getUrlEncoder().encodeToString(json.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static String field(String name, String value) {
    StringBuilder json = new StringBuilder("\"" + name + "\":\"");
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (c < ' ') {
        json.append("\\u%04x".formatted((int) c));
      } else {
        json.append(c == '"' || c == '\\' ? "\\" : "").append(c);
      }
    }
    return json.append('"').toString();
  }

  @Override
  public String toString() {
    return "credentials for " + server;
  }
}
