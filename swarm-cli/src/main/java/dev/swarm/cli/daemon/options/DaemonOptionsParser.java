package dev.swarm.cli.daemon.options;

import static dev.swarm.cli.config.DaemonOption.ADDRESS_POOL;
import static dev.swarm.cli.config.DaemonOption.ADVERTISE_ADDR;
import static dev.swarm.cli.config.DaemonOption.ALLOW_PRIVILEGE;
import static dev.swarm.cli.config.DaemonOption.DATA_DIR;
import static dev.swarm.cli.config.DaemonOption.ENGINE;
import static dev.swarm.cli.config.DaemonOption.ENGINE_PLUGINS;
import static dev.swarm.cli.config.DaemonOption.HOST;
import static dev.swarm.cli.config.DaemonOption.HOSTNAME;
import static dev.swarm.cli.config.DaemonOption.INSECURE_TCP;
import static dev.swarm.cli.config.DaemonOption.LISTEN_ADDR;
import static dev.swarm.cli.config.DaemonOption.LOG_LEVEL;
import static dev.swarm.cli.config.DaemonOption.METRICS_ADDR;
import static dev.swarm.cli.config.DaemonOption.METRICS_SERVICE_NAMES;
import static dev.swarm.cli.config.DaemonOption.NO_EXEC;
import static dev.swarm.cli.config.DaemonOption.NO_GOSSIP;
import static dev.swarm.cli.config.DaemonOption.NO_TASK_SOCKET;
import static dev.swarm.cli.config.DaemonOption.PROCESS_USER;
import static dev.swarm.cli.config.DaemonOption.PROCESS_USERS;
import static dev.swarm.cli.config.DaemonOption.PUBLISH_IPV6;
import static dev.swarm.cli.config.DaemonOption.REGISTRY_CONFIG;
import static dev.swarm.cli.config.DaemonOption.RUNTIME;
import static dev.swarm.cli.config.DaemonOption.TLS_CA_CERT;
import static dev.swarm.cli.config.DaemonOption.TLS_CERT;
import static dev.swarm.cli.config.DaemonOption.TLS_KEY;
import static dev.swarm.cli.config.DaemonOption.TLS_VERIFY;

import dev.swarm.cli.config.DaemonOption;
import dev.swarm.cli.config.DaemonSettings;
import dev.swarm.cli.daemon.api.EngineApiServer.ListenAddresses;
import dev.swarm.cli.daemon.metrics.MetricsAddressParser;
import dev.swarm.cli.daemon.options.DaemonOptions.MetricsEndpoint;
import dev.swarm.cli.daemon.tasksocket.TaskApiSocketFile;
import dev.swarm.core.api.Privilege;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.lifecycle.address.NodeAddresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Validates a daemon's settings and converts them to {@link DaemonOptions}, without side effects.
 * An invalid setting causes an {@link IllegalArgumentException} whose message usually starts with
 * its flag.
 */
public final class DaemonOptionsParser {
  private static final Pattern HOSTNAME_FORM = Pattern.compile("[A-Za-z0-9_.-]{1,253}");
  private static final Pattern UNSPECIFIED =
      Pattern.compile("(?:0\\.0\\.0\\.0|\\[::])(?::[0-9]+)?|::|:[0-9]+");
  private static final Pattern LOCAL_POOL =
      Pattern.compile("base=[0-9a-fA-F:.]+/[0-9]{1,3},size=[0-9]{1,3}");

  private final DaemonSettings daemonSettings;

  private DaemonOptionsParser(DaemonSettings daemonSettings) {
    this.daemonSettings = daemonSettings;
  }

  public static DaemonOptions read(DaemonSettings daemonSettings) {
    return new DaemonOptionsParser(daemonSettings).options();
  }

  /** Returns the log level in lower case, without validating it. */
  public static String logLevel(DaemonSettings daemonSettings) {
    return daemonSettings.text(LOG_LEVEL).toLowerCase(Locale.ROOT);
  }

  private DaemonOptions options() {
    validateSimpleOptions();
    Path dataDir = Path.of(daemonSettings.text(DATA_DIR));
    if (Files.exists(dataDir) && !Files.isDirectory(dataDir)) {
      throw invalid(
          "--data-dir " + dataDir + " is a file: specify a directory, which is created if missing");
    }
    String hostname = daemonSettings.text(HOSTNAME);
    if (!hostname.isEmpty() && !HOSTNAME_FORM.matcher(hostname).matches()) {
      throw invalid(
          "--hostname must be up to 253 letters, digits, '-', '_' and '.', not '" + hostname + "'");
    }
    Optional<Path> engine = unlessNone(ENGINE).map(url -> HostFlagParser.unixPath("--engine", url));
    ListenAddresses listenAddresses = HostFlagParser.parse(daemonSettings.list(HOST), tcpFlags());
    return new DaemonOptions(
        dataDir.toAbsolutePath(),
        listenAddresses,
        engine,
        engine.flatMap(_ -> unlessNone(ENGINE_PLUGINS)).map(Path::of),
        !daemonSettings.isOn(NO_TASK_SOCKET) && TaskApiSocketFile.isSupported(),
        registryConfig(engine.isPresent()),
        privileges(engine.isPresent()),
        !daemonSettings.isOn(NO_GOSSIP),
        daemonSettings.isOn(PUBLISH_IPV6),
        !daemonSettings.isOn(NO_EXEC),
        processes(),
        address("--listen-addr", daemonSettings.text(LISTEN_ADDR)),
        advertised(),
        hostname,
        Optional.of(daemonSettings.text(METRICS_ADDR))
            .filter(address -> !address.isEmpty())
            .map(address ->
                new MetricsEndpoint(
                    MetricsAddressParser.parse(address),
                    daemonSettings.isOn(METRICS_SERVICE_NAMES))),
        DashboardFlags.of(daemonSettings).parse(listenAddresses.sockets()),
        BootstrapFlags.parse(daemonSettings));
  }

  private Optional<String> unlessNone(DaemonOption option) {
    return Optional.of(daemonSettings.text(option)).filter(value -> !value.equals("none"));
  }

  private Optional<Path> registryConfig(boolean hasEngine) {
    String directory = daemonSettings.text(REGISTRY_CONFIG);
    if (directory.isEmpty()) {
      return Optional.empty();
    }
    if (!hasEngine) {
      throw invalid("--registry-config has no effect with --engine none");
    }
    if (!Files.isDirectory(Path.of(directory))) {
      throw invalid(
          "--registry-config "
              + directory
              + " is not a directory: specify the directory that contains config.json");
    }
    return Optional.of(Path.of(directory).toAbsolutePath());
  }

  private Set<Privilege> privileges(boolean hasEngine) {
    Set<Privilege> allowed = EnumSet.noneOf(Privilege.class);
    for (String value : daemonSettings.list(ALLOW_PRIVILEGE)) {
      for (String key : value.split(",", -1)) {
        allowed.add(
            Privilege.withKey(key.strip())
                .orElseThrow(() ->
                    invalid(
                        "--allow-privilege must be devices, gpus, security-opt or privileged,"
                            + " not "
                            + value)));
      }
    }
    if (!hasEngine && !allowed.isEmpty()) {
      throw invalid("--allow-privilege has no effect with --engine none");
    }
    return allowed;
  }

  private void validateSimpleOptions() {
    for (DaemonOption needed : List.of(DATA_DIR, HOST, ENGINE, ENGINE_PLUGINS)) {
      if (daemonSettings.list(needed).isEmpty()) {
        throw invalid(needed.flag().display() + " cannot be empty");
      }
    }
    if (!LOG_LEVEL.flag().choices().contains(logLevel(daemonSettings))) {
      throw invalid(
          "--log-level must be debug, info, warn or error, not " + daemonSettings.text(LOG_LEVEL));
    }
    for (String pool : daemonSettings.list(ADDRESS_POOL)) {
      if (!LOCAL_POOL.matcher(pool).matches()) {
        throw invalid(
            "--default-address-pool " + pool + " must be like base=172.30.0.0/16,size=24");
      }
    }
    for (String runtime : daemonSettings.list(RUNTIME)) {
      if (!runtime.equals("process")) {
        throw invalid("--runtime must be process, not " + runtime);
      }
    }
  }

  private HostFlagParser.TcpFlags tcpFlags() {
    return new HostFlagParser.TcpFlags(
        daemonSettings.isOn(TLS_VERIFY),
        daemonSettings.text(TLS_CA_CERT),
        daemonSettings.text(TLS_CERT),
        daemonSettings.text(TLS_KEY),
        daemonSettings.isOn(INSECURE_TCP));
  }

  private String advertised() {
    String address = address("--swarm-default-advertise-addr", daemonSettings.text(ADVERTISE_ADDR));
    if (UNSPECIFIED.matcher(address).matches()) {
      throw invalid(
          "--swarm-default-advertise-addr must be an address that other nodes can connect to, not the wildcard address %s"
              .formatted(address));
    }
    return address;
  }

  private static String address(String flag, String value) {
    try {
      NodeAddresses.check(value);
      return value;
    } catch (SwarmException e) {
      throw invalid(
          flag
              + " must be a local address or an interface name, with an optional port (like"
              + " 10.0.0.7:2377 or eth0): "
              + e.getMessage());
    }
  }

  private Optional<ProcessRuntimeOptions> processes() {
    String user = daemonSettings.text(PROCESS_USER);
    String users = daemonSettings.text(PROCESS_USERS);
    if (daemonSettings.list(RUNTIME).isEmpty()) {
      if (!user.isEmpty() || !users.isEmpty()) {
        throw invalid("--process-user and --process-users need --runtime process");
      }
      return Optional.empty();
    }
    try {
      return Optional.of(ProcessRuntimeOptions.of(user, users));
    } catch (IOException e) {
      throw new IllegalArgumentException(String.valueOf(e.getMessage()), e);
    }
  }

  private static IllegalArgumentException invalid(String message) {
    return new IllegalArgumentException(message);
  }
}
