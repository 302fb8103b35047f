package dev.swarm.host.registry;

import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.TextDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds registry credentials in a Docker configuration directory. Tries the {@code
 * DOCKER_AUTH_CONFIG} variable, then a credential helper, then {@code auths} in {@code
 * config.json}. The helper is the registry's entry in {@code credHelpers}, or {@code credsStore} if
 * there is no entry. Each lookup reads the file again and blocks. Thread-safe.
 */
public final class DockerConfig {
  private static final String HUB_KEY = "https://index.docker.io/v1/";
  private static final String DIRECTORY_VARIABLE = "DOCKER_CONFIG";
  private static final String INLINE_VARIABLE = "DOCKER_AUTH_CONFIG";
  private static final int FILE_BYTES_MAX = 4 << 20;

  private final Path file;
  private final Map<String, String> environment;
  private final JsonParser parser;

  private DockerConfig(Path directory, Map<String, String> environment, JsonParser parser) {
    this.file = directory.resolve("config.json");
    this.environment = Map.copyOf(environment);
    this.parser = parser;
  }

  /** The configuration that the {@code docker} command would use in {@code environment}. */
  public static DockerConfig ofUser(Map<String, String> environment, JsonParser parser) {
    String directory = environment.getOrDefault(DIRECTORY_VARIABLE, "");
    return new DockerConfig(
        directory.isEmpty()
            ? Path.of(environment.getOrDefault("HOME", "/"), ".docker")
            : Path.of(directory),
        environment,
        parser);
  }

  /**
   * Returns a credential lookup that reads {@code config.json} in {@code directory} and ignores
   * {@code DOCKER_AUTH_CONFIG}.
   *
   * @param environment for credential helpers
   */
  public static DockerConfig in(
      Path directory, Map<String, String> environment, JsonParser parser) {
    Map<String, String> own = new HashMap<>(environment);
    own.remove(INLINE_VARIABLE);
    own.put(DIRECTORY_VARIABLE, directory.toString());
    return new DockerConfig(directory, own, parser);
  }

  /**
   * Returns the credentials for the registry of {@code image}.
   *
   * @throws IOException if the configuration is malformed or a credential helper fails; the message
   *     contains no secret
   */
  public Optional<Credentials> find(String image) throws IOException {
    return find(image, true);
  }

  /** Like {@link #find(String)}, but runs no credential helper. */
  public Optional<Credentials> findWithoutHelpers(String image) throws IOException {
    return find(image, false);
  }

  private Optional<Credentials> find(String image, boolean useHelpers) throws IOException {
    if (ImageReference.flaw(image).isPresent()) {
      return Optional.empty();
    }
    ImageReference name = ImageReference.parse(image);
    String server = name.isOnHub() ? HUB_KEY : name.registry();
    try {
      return lookUp(server, useHelpers);
    } catch (IOException e) {
      throw new IOException("cannot get the credentials for " + server + ": " + Reason.of(e), e);
    }
  }

  private Optional<Credentials> lookUp(String server, boolean useHelpers) throws IOException {
    String inline = environment.getOrDefault(INLINE_VARIABLE, "");
    Optional<Credentials> found =
        stored(JsonObjectReader.parse(parser, inline, INLINE_VARIABLE), server, INLINE_VARIABLE);
    if (found.isPresent()) {
      return found;
    }
    JsonObjectReader config = read();
    JsonObjectReader helpers = config.object("credHelpers");
    // An empty entry in credHelpers exempts its registry from credsStore.
    String helper = helpers.has(server) ? helpers.text(server) : config.text("credsStore");
    if (useHelpers && !helper.isEmpty()) {
      found = CredentialHelper.get(helper, server, environment, parser);
    }
    return found.isPresent() ? found : stored(config, server, file.toString());
  }

  private JsonObjectReader read() throws IOException {
    String source = file.toString();
    try (InputStream in = Files.newInputStream(file)) {
      return JsonObjectReader.parse(parser, TextDecoder.read(in, source, FILE_BYTES_MAX), source);
    } catch (NoSuchFileException e) {
      return JsonObjectReader.EMPTY;
    }
  }

  private static Optional<Credentials> stored(JsonObjectReader config, String server, String source)
      throws IOException {
    JsonObjectReader auths = config.object("auths");
    String key =
        auths.has(server)
            ? server
            : auths.names().stream()
                .filter(name -> canonical(name).equals(server))
                .findFirst()
                .orElse(server);
    JsonObjectReader entry = auths.object(key);
    String[] login =
        entry.text("auth").isEmpty()
            ? new String[] {entry.text("username"), entry.text("password")}
            : decode(entry.text("auth"), source);
    Credentials found =
        new Credentials(
            server, login[0], login[1], entry.text("identitytoken"), entry.text("registrytoken"));
    return found.isEmpty() ? Optional.empty() : Optional.of(found);
  }

  /**
   * Normalizes a registry name from the {@code auths} section by dropping any scheme and path.
   * Docker Hub's names map to its canonical URL.
   */
  private static String canonical(String key) {
    String host = key.replaceFirst("^https?://", "").split("/", 2)[0];
    return host.equals("docker.io") || host.equals("index.docker.io") ? HUB_KEY : host;
  }

  private static String[] decode(String auth, String source) throws IOException {
    try {
      // The base64 command wraps long lines, and Docker accepts that.
      byte[] bytes = Base64.getDecoder().decode(auth.replaceAll("[\\r\\n]", ""));
      String[] login = new String(bytes, StandardCharsets.UTF_8).replace("\0", "").split(":", 2);
      if (login.length == 2) {
        return login;
      }
    } catch (IllegalArgumentException ignored) {
      // Reported below.
    }
    throw new IOException(
        "\"auth\" in " + source + " is not USER:PASSWORD in Base64; run 'docker login' again");
  }
}
