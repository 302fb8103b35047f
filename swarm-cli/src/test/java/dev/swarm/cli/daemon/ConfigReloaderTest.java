package dev.swarm.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.config.DaemonConfigSources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigReloaderTest {
  private final List<String> taken = new ArrayList<>();
  @TempDir Path folder;

  private void write(String text) throws Exception {
    Files.writeString(folder.resolve("daemon.yaml"), "log-level: error\n" + text);
  }

  @Test
  void invalidConfigurationIsNotApplied() throws Exception {
    write("");
    DaemonConfigSources sources =
        new DaemonConfigSources(folder.resolve("daemon.yaml"), true, Map.of(), Map.of());
    ConfigReloader configReloader = new ConfigReloader(sources, sources.read());
    ConfigReloader.Target daemon = options -> taken.add(options.listenAddr());
    write("listen-addr: 127.0.0.1:4000\n");
    configReloader.reload(daemon);
    write("listen-addr: 127.0.0.1:5000\nbogus: 1\n");
    configReloader.reload(daemon);
    write("listen-addr: no-such-interface\n");
    configReloader.reload(daemon);
    write("listen-addr: 127.0.0.1:6000\ndata-dir: /elsewhere\n");
    configReloader.reload(daemon);
    assertEquals(List.of("127.0.0.1:4000", "127.0.0.1:6000"), taken);
  }
}
