package dev.swarm.cli.connection.context;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.ClientTls;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.Json;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.host.DurableFiles;
import dev.swarm.host.TextFileReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The user's stored contexts. Each is a directory that the Docker CLI accepts as its {@code
 * DOCKER_CERT_PATH}.
 */
public final class ContextStore {
  /** The context that always exists: {@code SWARM_HOST}, or the local daemon. */
  public static final String DEFAULT = "default";

  private static final String DESCRIPTION = "context.json";
  private static final String CURRENT = "current-context";
  private static final int FILE_BYTES_MAX = 64 * 1024;

  private final @Nullable Path root;

  /** A context without its keys. */
  public record Description(
      List<String> hosts, String user, boolean tls, int userPort, String swarmId) {}

  public ContextStore(Map<String, String> environment) {
    root = rootIn(environment);
  }

  private static @Nullable Path rootIn(Map<String, String> environment) {
    try {
      String config = environment.getOrDefault("XDG_CONFIG_HOME", "");
      if (!config.isEmpty()) {
        return Path.of(config, "swarm");
      }
      String home = environment.getOrDefault("HOME", "");
      return home.isEmpty() ? null : Path.of(home, ".config", "swarm");
    } catch (InvalidPathException | UncheckedIOException e) {
      return null; // commands that need no context must not depend on the home directory's name
    }
  }

  /** Returns the name that {@link #use} stored. */
  public String current() throws IOException {
    return root == null || !Files.exists(root.resolve(CURRENT))
        ? DEFAULT
        : TextFileReader.read(root.resolve(CURRENT), FILE_BYTES_MAX).strip();
  }

  public void use(String name) throws IOException {
    if (!name.equals(DEFAULT)) {
      describe(name);
      DurableFiles.replace(root().resolve(CURRENT), (name + "\n").getBytes(StandardCharsets.UTF_8));
    } else if (root != null) {
      Files.deleteIfExists(root.resolve(CURRENT));
    }
  }

  /** Returns the stored contexts' names in order. */
  public List<String> names() throws IOException {
    if (root == null || !Files.isDirectory(contexts())) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(contexts())) {
      return all.filter(Files::isDirectory)
          .map(path -> path.getFileName().toString())
          .filter(ContextStore::isName)
          .sorted()
          .toList();
    }
  }

  public Description describe(String name) throws IOException {
    Path file = existing(name).resolve(DESCRIPTION);
    String text = TextFileReader.read(file, FILE_BYTES_MAX);
    try {
      JsonNode json = Json.parse(text);
      List<String> hosts = json.path("Hosts").valueStream().map(JsonNode::asText).toList();
      if (hosts.isEmpty() || !json.path("TLS").isBoolean()) {
        throw new IOException("Hosts or TLS is missing");
      }
      return new Description(
          hosts,
          json.path("User").asText(),
          json.path("TLS").asBoolean(),
          json.path("UserPort").asInt(ClientContext.USER_PORT),
          json.path("SwarmID").asText());
    } catch (IOException e) {
      throw new IOException(
          "cannot read " + file + ": " + Reason.of(e) + "; create the context again with --force",
          e);
    }
  }

  public ClientContext load(String name) throws IOException {
    Description stored = describe(name);
    Optional<ClientTls> tls = Optional.empty();
    if (stored.tls()) {
      Map<String, Path> files = new HashMap<>();
      for (String file : List.of(ClientTls.CA, ClientTls.CERT, ClientTls.KEY)) {
        Path path = directory(name).resolve(file);
        // A lost CA must be an error, because it would turn verification off.
        if (file.equals(ClientTls.CA) || Files.exists(path)) {
          files.put(file, path);
        }
      }
      tls = Optional.of(ClientTls.read(files));
    }
    return new ClientContext(
        stored.hosts(), tls, stored.user(), stored.userPort(), logins(name), stored.swarmId());
  }

  /** Returns a context's SSH logins by node ID. */
  public Map<String, SshLogin> logins(String name) throws IOException {
    return SshLoginFile.read(existing(name));
  }

  /**
   * Returns the SSH logins of all contexts by node ID. Node IDs are unique across swarms, so a
   * command finds its nodes however it has selected the daemon.
   */
  public Map<String, SshLogin> logins() throws IOException {
    Map<String, SshLogin> all = new HashMap<>();
    for (String name : names()) {
      all.putAll(logins(name));
    }
    return all;
  }

  /** Stores a node's login. A manager's login creates the context if it does not exist. */
  public void addNode(String name, String nodeId, SshLogin login, boolean manager)
      throws IOException {
    change(name, context -> context.withNode(nodeId, login, manager));
  }

  /** Changes or creates a context. A result without hosts is not stored. */
  public void change(String name, UnaryOperator<ClientContext> change) throws IOException {
    boolean exists = Files.exists(directory(name));
    ClientContext stored = exists ? load(name) : ClientContext.EMPTY;
    ClientContext changed = change.apply(stored);
    if (changed.hosts().isEmpty() || changed.equals(stored)) {
      return;
    }
    if (exists) {
      update(name, changed);
    } else {
      save(name, changed, false);
    }
  }

  /** Changes a context's hosts and logins in place, so that an interruption cannot lose it. */
  private void update(String name, ClientContext context) throws IOException {
    Path directory = existing(name);
    write(directory.resolve(SshLoginFile.NAME), SshLoginFile.format(context.logins()));
    write(directory.resolve(DESCRIPTION), description(context));
  }

  private static String description(ClientContext context) {
    ObjectNode json = Json.object();
    json.set("Hosts", Json.strings(context.hosts()));
    json.put("User", context.user()).put("TLS", context.tls().isPresent());
    json.put("UserPort", context.userPort());
    if (!context.swarmId().isEmpty()) {
      json.put("SwarmID", context.swarmId());
    }
    return Json.pretty(json) + "\n";
  }

  private static void write(Path file, String text) throws IOException {
    DurableFiles.replace(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Stores a context. Its directory appears with all of its files, which only the user can read.
   */
  public void save(String name, ClientContext context, boolean replace) throws IOException {
    Path directory = directory(name);
    if (!replace && Files.exists(directory)) {
      throw new IOException("context " + name + " already exists: add --force to replace it");
    }
    Map<String, String> files = new HashMap<>(context.tls().map(ClientTls::pems).orElse(Map.of()));
    files.put(DESCRIPTION, description(context));
    if (!context.logins().isEmpty()) {
      files.put(SshLoginFile.NAME, SshLoginFile.format(context.logins()));
    }

    DurableFiles.createDirectory(contexts());
    Path unfinished = Files.createTempDirectory(contexts(), ".");
    try {
      for (Map.Entry<String, String> file : files.entrySet()) {
        write(unfinished.resolve(file.getKey()), file.getValue());
      }
      if (replace) {
        delete(directory);
      }
      DurableFiles.publish(unfinished, directory);
    } finally {
      delete(unfinished);
    }
  }

  /** Returns a context's endpoint, with the managers that earlier commands have learned of. */
  Endpoint learningEndpoint(ClientContext context) {
    return root == null
        ? context.endpoint()
        : ManagerAddressCache.endpoint(context, root.resolve("managers"));
  }

  public void remove(String name) throws IOException {
    delete(existing(name));
  }

  /** Returns the directory of a context, which need not exist. */
  public Path directory(String name) throws IOException {
    if (name.equals(DEFAULT)) {
      throw new IOException("the context 'default' is built in: use another name");
    }
    if (!isName(name)) {
      throw new IOException(
          "invalid context name "
              + TextSplitter.quoted(name)
              + ": use up to 64 letters, digits, '_', '.' and '-', starting with a letter or"
              + " digit");
    }
    return contexts().resolve(name);
  }

  private static boolean isName(String name) {
    return name.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,63}");
  }

  private Path existing(String name) throws IOException {
    Path directory = directory(name);
    if (!Files.isDirectory(directory)) {
      throw new IOException("context " + name + " does not exist: see 'swarm context ls'");
    }
    return directory;
  }

  private Path contexts() throws IOException {
    return root().resolve("contexts");
  }

  private Path root() throws IOException {
    if (root == null) {
      throw new IOException("cannot find the directory for contexts: set HOME or XDG_CONFIG_HOME");
    }
    return root.toAbsolutePath();
  }

  private static void delete(Path directory) throws IOException {
    if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
      try (Stream<Path> all = Files.walk(directory)) {
        for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }
}
