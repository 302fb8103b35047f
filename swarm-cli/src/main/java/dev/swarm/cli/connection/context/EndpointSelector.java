package dev.swarm.cli.connection.context;

import dev.swarm.cli.connection.ClientTls;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.InheritedTlsEndpoint;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects a client's daemon. The first of these decides:
 *
 * <ol>
 *   <li>{@code --context} or {@code --credential}, whose addresses {@code --host} replaces
 *   <li>{@code SWARM_CREDENTIAL}, whose addresses {@code --host} or {@code SWARM_HOST} replaces
 *   <li>{@code --host}, then {@code SWARM_HOST}, with Docker's TLS flags and variables
 *   <li>{@code SWARM_CONTEXT}, then the context from {@code swarm context use}
 *   <li>the local daemon
 * </ol>
 *
 * <p>Every command runs this code, so the path to a Unix socket must load no TLS classes.
 */
public final class EndpointSelector {
  public static final Flag HOST =
      Flag.value(
              "host",
              "string",
              "Daemon to connect to: unix://PATH, tcp://HOST:PORT or ssh://[USER@]HOST (or"
                  + " SWARM_HOST)")
          .withLetter('H');

  public static final List<Flag> TLS_FILES =
      List.of(
          Flag.value("tlscacert", "file", "CA that must have signed the daemon's certificate")
              .notEmpty(),
          Flag.value("tlscert", "file", "Client certificate").notEmpty(),
          Flag.value("tlskey", "file", "Key of the client certificate").notEmpty());

  /** The flags that come before the command. */
  public static final List<Flag> FLAGS =
      List.of(
          HOST,
          Flag.value("context", "name", "Stored context to use (or SWARM_CONTEXT)")
              .withLetter('c')
              .notEmpty(),
          Flag.value("credential", "file", "Credential file to connect with (or SWARM_CREDENTIAL)")
              .notEmpty(),
          Flag.toggle("tls", "Use TLS for a tcp:// host, without verifying it (or DOCKER_TLS)"),
          Flag.toggle("tlsverify", "Use TLS and verify the host (or DOCKER_TLS_VERIFY)"),
          TLS_FILES.get(0),
          TLS_FILES.get(1),
          TLS_FILES.get(2));

  private final Map<String, String> flags;
  private final Map<String, String> environment;
  private final ContextStore contexts;

  /**
   * Creates a selector.
   *
   * @param flags the values of the given {@link #FLAGS}; "true" or "false" for a switch
   */
  public EndpointSelector(Map<String, String> flags, Map<String, String> environment) {
    this.flags = flags;
    this.environment = environment;
    contexts = new ContextStore(environment);
  }

  /**
   * Returns the selected daemon.
   *
   * @param local the local daemon's address
   * @throws IllegalArgumentException with a message for the user, for invalid flags or variables
   */
  public Endpoint select(String local) throws IOException {
    if (flags.containsKey("context") && flags.containsKey("credential")) {
      throw new IllegalArgumentException("--context cannot be combined with --credential");
    }
    List<String> host = flags.containsKey("host") ? List.of(flag("host")) : List.of();
    if (flags.containsKey("credential")) {
      return endpoint(ClientContext.ofCredential(Path.of(flag("credential"))), host);
    }
    if (usesCredentialVariable()) {
      ClientContext context = ClientContext.ofCredential(Path.of(variable("SWARM_CREDENTIAL")));
      return endpoint(context, hasHost() ? List.of(host(local)) : List.of());
    }
    String name = contextName();
    return name.equals(ContextStore.DEFAULT)
        ? withDockerTls(Endpoint.parse(host(local)))
        : endpoint(contexts.load(name), host);
  }

  /** Returns the name of the context in effect, or an empty string for a credential file. */
  public String contextName() throws IOException {
    if (flags.containsKey("context")) {
      return flag("context");
    }
    if (flags.containsKey("credential") || usesCredentialVariable()) {
      return "";
    }
    if (hasHost()) {
      return ContextStore.DEFAULT;
    }
    return variable("SWARM_CONTEXT").isEmpty() ? contexts.current() : variable("SWARM_CONTEXT");
  }

  /** Returns the address that the default context stands for. */
  public String host(String local) {
    String named = variable("SWARM_HOST");
    return flags.getOrDefault("host", named.isEmpty() ? local : named);
  }

  private boolean hasHost() {
    return flags.containsKey("host") || !variable("SWARM_HOST").isEmpty();
  }

  private boolean usesCredentialVariable() {
    return !flags.containsKey("context") && !variable("SWARM_CREDENTIAL").isEmpty();
  }

  private Endpoint endpoint(ClientContext context, List<String> hosts) {
    rejectTlsFlags("cannot be combined with a context or a credential file");
    return hosts.isEmpty() ? contexts.learningEndpoint(context) : context.at(hosts).endpoint();
  }

  /** Docker's variables are ignored for other hosts, because they may be meant for Docker. */
  private Endpoint withDockerTls(Endpoint plain) throws IOException {
    if (!(plain instanceof Endpoint.Tcp tcp)) {
      rejectTlsFlags("requires a tcp:// host");
      return plain;
    }
    boolean verify = isOn("tlsverify", "DOCKER_TLS_VERIFY");
    if (!verify && !flags.containsKey("tlsverify") && !isOn("tls", "DOCKER_TLS")) {
      if (!flags.containsKey("tls")) {
        rejectTlsFlags("requires --tlsverify or --tls");
      }
      return plain;
    }
    if (flags.keySet().stream().anyMatch(name -> name.startsWith("tls")) || isDockerHost(tcp)) {
      return withTls(tcp, verify);
    }
    String variables =
        Stream.of("DOCKER_TLS_VERIFY", "DOCKER_TLS")
            .filter(name -> !variable(name).isEmpty())
            .collect(Collectors.joining(" and "));
    return new InheritedTlsEndpoint(tcp, () -> withTls(tcp, verify), variables);
  }

  private boolean isDockerHost(Endpoint.Tcp tcp) {
    return variable("DOCKER_HOST").replaceAll("^tcp://|/$", "").equals(tcp.at().toString());
  }

  private Endpoint withTls(Endpoint.Tcp tcp, boolean verify) throws IOException {
    Map<String, Path> files = new HashMap<>();
    if (verify) {
      files.put(ClientTls.CA, file("tlscacert", ClientTls.CA));
    }
    addIfPresent(files, "tlscert", ClientTls.CERT);
    addIfPresent(files, "tlskey", ClientTls.KEY);
    return new ClientContext(List.of(tcp.toString()), Optional.of(ClientTls.read(files)), "", 0)
        .endpoint();
  }

  private void addIfPresent(Map<String, Path> files, String flag, String name) {
    if (flags.containsKey(flag) || Files.exists(file(flag, name))) {
      files.put(name, file(flag, name));
    }
  }

  private Path file(String flag, String name) {
    if (flags.containsKey(flag)) {
      return Path.of(flag(flag));
    }
    for (String directory : List.of(variable("DOCKER_CERT_PATH"), variable("DOCKER_CONFIG"))) {
      if (!directory.isEmpty()) {
        return Path.of(directory, name);
      }
    }
    return Path.of(environment.getOrDefault("HOME", "/"), ".docker", name);
  }

  private void rejectTlsFlags(String rule) {
    for (String name : flags.keySet()) {
      if (name.startsWith("tls")) {
        throw new IllegalArgumentException("--" + name + " " + rule);
      }
    }
  }

  private boolean isOn(String flag, String variable) {
    return flags.containsKey(flag) ? flag(flag).equals("true") : !variable(variable).isEmpty();
  }

  private String flag(String name) {
    return flags.getOrDefault(name, "");
  }

  private String variable(String name) {
    String value = environment.getOrDefault(name, "");
    return value.isBlank() ? "" : value;
  }

  /**
   * Returns the number of words of the leading flag {@code word}, or 0 if it is not one of these.
   */
  public static int width(String word) {
    for (Flag flag : FLAGS) {
      boolean isLong = word.startsWith("--");
      if (isLong
          ? word.startsWith(flag.name(), 2)
          : word.length() > 1 && word.charAt(0) == '-' && word.charAt(1) == flag.letter()) {
        String rest = word.substring(isLong ? 2 + flag.name().length() : 2);
        if (rest.isEmpty()) {
          return flag.kind() == Flag.Kind.SWITCH ? 1 : 2;
        }
        if (!isLong || rest.startsWith("=")) {
          return 1;
        }
      }
    }
    return 0;
  }
}
