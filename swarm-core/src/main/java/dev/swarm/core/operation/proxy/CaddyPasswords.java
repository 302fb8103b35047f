package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import dev.swarm.core.Sha256;
import dev.swarm.core.model.spec.PasswordFile;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Configures basic authentication. The config names only variables, which Caddy reads from an
 * environment file in a secret.
 */
final class CaddyPasswords {
  /** Caddy caches each password that it has checked, and bcrypt reads only 72 bytes. */
  private static final int ENCODED_PASSWORD_CHARS_MAX = 400;

  private static final int DIGEST_CHARS = 20;

  private final Map<String, String> variablesByHash = new LinkedHashMap<>();

  CaddyPasswords(List<Backend> backends) {
    backends.stream()
        .flatMap(backend -> backend.access().passwords().stream())
        .flatMap(file -> file.hashes().values().stream())
        .forEach(hash -> variablesByHash.putIfAbsent(hash, variable(hash)));
  }

  /** Changes a route's configuration with its own passwords, and with no others. */
  static String variable(String hash) {
    return "H" + Sha256.hex(hash).substring(0, DIGEST_CHARS);
  }

  /** Returns nothing if no route has passwords. */
  ByteString environmentFile() {
    StringBuilder lines = new StringBuilder();
    variablesByHash.forEach((hash, variable) -> lines.append(variable + "=" + hash + "\n"));
    return ByteString.copyFromUtf8(lines.toString());
  }

  void require(ArrayNode handlers, PasswordFile file) {
    dropUnknownUsers(CaddyHandlers.addSubroute(handlers), file);
    ObjectNode basic =
        CaddyHandlers.add(handlers, "authentication").withObject("/providers/http_basic");
    basic.putObject("hash_cache");
    ArrayNode accounts = basic.putArray("accounts");
    file.hashes()
        .forEach((user, hash) ->
            accounts
                .addObject()
                .put("username", user)
                .put("password", "{env." + variablesByHash.get(hash) + "}"));
  }

  /** For an unknown user, Caddy would spend about a second on a dummy hash of cost 14. */
  private static void dropUnknownUsers(ObjectNode route, PasswordFile file) {
    String users =
        file.hashes().keySet().stream()
            .map(CaddyPasswords::encodedStart)
            .collect(Collectors.joining("|"));
    route
        .withObject("/match/0/not/0/vars_regexp/{http.request.header.Authorization}")
        .put("pattern", "^(?i:Basic) (?:%s).{0,%d}$".formatted(users, ENCODED_PASSWORD_CHARS_MAX));
    CaddyHandlers.set(route, "headers").withArray("/request/delete").add("Authorization");
  }

  /**
   * Returns a pattern for the Base64 encodings that start with {@code USER:}. The last character
   * may also hold up to four bits of the password.
   */
  private static String encodedStart(String user) {
    byte[] start = (user + ":").getBytes(StandardCharsets.UTF_8);
    int last = (start.length * Byte.SIZE - 1) / 6;
    String endings =
        IntStream.range(0, 16)
            .mapToObj(bits -> encode(start, bits << 4).substring(last, last + 1))
            .distinct()
            .collect(Collectors.joining("", "[", "]"));
    return encode(start, 0).substring(0, last).replace("+", "[+]") + endings;
  }

  private static String encode(byte[] start, int next) {
    byte[] bytes = Arrays.copyOf(start, start.length + 1);
    bytes[start.length] = (byte) next;
    return Base64.getEncoder().encodeToString(bytes);
  }
}
