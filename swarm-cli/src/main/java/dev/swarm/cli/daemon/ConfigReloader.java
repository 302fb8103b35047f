package dev.swarm.cli.daemon;

import dev.swarm.cli.config.ConfigError;
import dev.swarm.cli.config.DaemonConfigSources;
import dev.swarm.cli.config.DaemonOption;
import dev.swarm.cli.config.DaemonSettings;
import dev.swarm.cli.daemon.log.ProgramLog;
import dev.swarm.cli.daemon.options.DaemonOptions;
import dev.swarm.cli.daemon.options.DaemonOptionsParser;
import dev.swarm.core.base.io.Reason;
import java.io.IOException;
import java.util.List;
import org.jline.utils.Signals;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads the daemon's configuration on SIGHUP. Applies the options that can change at run time,
 * such as the log level, and logs which changes need a restart. An invalid configuration changes
 * nothing.
 */
public final class ConfigReloader {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigReloader.class);

  /** Applies reloaded options to a running daemon. */
  public interface Target {
    void reload(DaemonOptions options) throws IOException;
  }

  private final DaemonConfigSources sources;
  private DaemonSettings current;

  public ConfigReloader(DaemonConfigSources sources, DaemonSettings current) {
    this.sources = sources;
    this.current = current;
  }

  public synchronized String logLevel() {
    return DaemonOptionsParser.logLevel(current);
  }

  public void onHangup(Target daemon) {
    var _ = Signals.register("HUP", () -> reload(daemon));
  }

  synchronized void reload(Target daemon) {
    DaemonSettings next;
    try {
      next = sources.read();
      daemon.reload(DaemonOptionsParser.read(next));
    } catch (ConfigError e) {
      e.problems().forEach(problem -> LOG.error("configuration not reloaded: {}", problem));
      return;
    } catch (IOException | RuntimeException e) {
      LOG.error("configuration not reloaded: {}", Reason.of(e));
      return;
    }
    List<DaemonOption> changed = current.changed(next);
    current = current.reloaded(next);
    ProgramLog.setLevel(logLevel());
    LOG.info("reloaded {}", names(changed, true));
    if (!changed.stream().allMatch(DaemonOption::reloadable)) {
      LOG.warn("restart this daemon to apply the changed options: {}", names(changed, false));
    }
  }

  private static String names(List<DaemonOption> changed, boolean reloadable) {
    List<String> names =
        changed.stream()
            .filter(option -> option.reloadable() == reloadable)
            .map(DaemonOption::key)
            .toList();
    return names.isEmpty() ? "the certificate files" : String.join(", ", names);
  }
}
