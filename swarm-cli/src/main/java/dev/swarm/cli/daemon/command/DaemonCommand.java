package dev.swarm.cli.daemon.command;

import dev.swarm.cli.config.ConfigError;
import dev.swarm.cli.config.DaemonConfigSources;
import dev.swarm.cli.config.DaemonOption;
import dev.swarm.cli.config.DaemonOption.CommandLineOnlyFlags;
import dev.swarm.cli.config.DaemonOptionValue;
import dev.swarm.cli.config.DaemonSettings;
import dev.swarm.cli.config.ProcessInput;
import dev.swarm.cli.config.ServerCommand;
import dev.swarm.cli.daemon.ConfigReloader;
import dev.swarm.cli.daemon.Daemon;
import dev.swarm.cli.daemon.DnsStandInCommand;
import dev.swarm.cli.daemon.api.http.TlsCertificateFiles;
import dev.swarm.cli.daemon.log.JavaLoggingBridge;
import dev.swarm.cli.daemon.log.ProgramLog;
import dev.swarm.cli.daemon.options.DaemonOptions;
import dev.swarm.cli.daemon.options.DaemonOptionsParser;
import dev.swarm.cli.terminal.ExitCode;
import dev.swarm.cli.terminal.InvalidFlagException;
import dev.swarm.core.base.io.Reason;
import dev.swarm.host.NodeThreads;
import dev.swarm.worker.runtime.host.EnginePlugin;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code swarm daemon} command: reads the configuration and runs the daemon until it is
 * stopped.
 */
public final class DaemonCommand {
  private static final Logger LOG = LoggerFactory.getLogger(DaemonCommand.class);

  private final Map<String, String> environment;
  private final Optional<EnginePlugin> inheritedPlugin;

  /** Changes the JVM's security providers, so it does nothing unless the daemon owns the JVM. */
  private final Runnable installProviders;

  private DaemonCommand(
      Map<String, String> environment,
      Optional<EnginePlugin> inheritedPlugin,
      Runnable installProviders) {
    this.installProviders = installProviders;
    this.environment = environment;
    this.inheritedPlugin = inheritedPlugin;
  }

  /** Runs {@code swarm daemon} and returns the exit code. Called by reflection. */
  public static int run(String[] arguments) {
    NodeThreads.useVirtual();
    if (DnsStandInCommand.matches(arguments)) {
      return DnsStandInCommand.run(arguments);
    }
    Optional<EnginePlugin> handedIn = SystemdPluginSocketServer.serve();
    Map<String, String> environment = ProcessInput.environment(System.getenv());
    var command =
        new DaemonCommand(environment, handedIn, NativeCryptoInstaller::installInBackground);
    int code = ServerCommandRunner.run(ServerCommand.DAEMON, arguments, command::call);
    if (code != 0) {
      handedIn.ifPresent(SystemdPluginSocketServer::serveAfterFailedStart);
    }
    return code;
  }

  static int run(String[] arguments, Map<String, String> environment) {
    var command = new DaemonCommand(environment, Optional.empty(), () -> {});
    return ServerCommandRunner.run(ServerCommand.DAEMON, arguments, command::call);
  }

  private int call(ServerArguments line) throws InterruptedException {
    DaemonConfigSources sources = sources(line);
    DaemonSettings daemonSettings;
    DaemonOptions options;
    try {
      daemonSettings = sources.read();
      if (line.isOn(CommandLineOnlyFlags.SHOW.name())) {
        System.out.print(daemonSettings.toYaml());
        return 0;
      }
      options = options(daemonSettings);
    } catch (ConfigError e) {
      e.problems().forEach(problem -> System.err.println("swarm: " + problem));
      return ExitCode.FLAGS;
    }
    DaemonSettings.misspelt(environment.keySet()).forEach(DaemonCommand::printMessage);
    if (line.isOn(CommandLineOnlyFlags.CHECK.name())) {
      warnOfTlsFiles(options);
      System.out.println("The configuration is valid.");
      return 0;
    }
    return start(options, new ConfigReloader(sources, daemonSettings));
  }

  /** Only warns, because a script may validate the configuration before it installs the files. */
  private static void warnOfTlsFiles(DaemonOptions options) {
    try {
      for (TlsCertificateFiles files : options.tlsFiles()) {
        var _ = files.open();
      }
    } catch (IOException e) {
      printMessage("warning: " + Reason.of(e));
    }
  }

  private int start(DaemonOptions options, ConfigReloader configReloader)
      throws InterruptedException {
    ProgramLog.setLevel(configReloader.logLevel());
    JavaLoggingBridge.bridge();
    installProviders.run();
    Daemon daemon;
    try {
      daemon = Daemon.start(options, inheritedPlugin);
    } catch (IOException | RuntimeException e) {
      printMessage(Reason.of(e));
      LOG.debug("the daemon did not start", e);
      return 1;
    }
    configReloader.onHangup(daemon::reload);
    return daemon.run(DaemonCommand::printMessage);
  }

  /**
   * Validates the settings. A bad flag causes a usage error; other errors name the setting's
   * origin.
   */
  private static DaemonOptions options(DaemonSettings daemonSettings) throws ConfigError {
    try {
      return DaemonOptionsParser.read(daemonSettings);
    } catch (IllegalArgumentException e) {
      String message = String.valueOf(e.getMessage());
      String located = daemonSettings.withOrigin(message);
      if (located.equals(message)) {
        throw new InvalidFlagException(message);
      }
      throw new ConfigError(List.of(located));
    }
  }

  private DaemonConfigSources sources(ServerArguments line) {
    Map<DaemonOption, DaemonOptionValue> flags = new EnumMap<>(DaemonOption.class);
    for (DaemonOption option : DaemonOption.values()) {
      if (line.value(option.key()).isPresent()) {
        flags.put(
            option, new DaemonOptionValue(values(line, option), DaemonOptionValue.COMMAND_LINE));
      }
    }
    String file = line.value(CommandLineOnlyFlags.CONFIG_FILE.name()).orElse("");
    return DaemonConfigSources.of(file, environment, flags);
  }

  private static List<String> values(ServerArguments line, DaemonOption option) {
    if (option.isSwitch()) {
      return line.isOn(option.key()) ? List.of("true") : List.of();
    }
    return line.values(option.key()).stream().filter(value -> !value.isEmpty()).toList();
  }

  static void printMessage(String what) {
    System.err.println("swarm daemon: " + what);
  }
}
