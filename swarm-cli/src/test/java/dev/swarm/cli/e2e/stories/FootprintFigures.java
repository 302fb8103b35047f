package dev.swarm.cli.e2e.stories;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.e2e.lab.Daemon;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Journal;
import dev.swarm.cli.e2e.lab.Lab;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Programs;
import dev.swarm.cli.e2e.lab.Swarms;
import dev.swarm.cli.e2e.lab.Until;
import dev.swarm.cli.e2e.lab.Waits;
import dev.swarm.cli.http.ApiClient;
import dev.swarm.cli.http.Endpoint;
import dev.swarm.cli.http.Target;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Benchmarks the daemon's disk size, memory, startup time and latency. {@code
 * -Dswarm.before=FOLDER} names another build to compare with, in alternating runs. Without it, the
 * build is compared with itself, which shows the noise.
 */
@NeedsHosts
final class FootprintFigures {
  private static final int STARTS = 7;
  private static final int CALLS = 60;
  private static final Duration IDLE = Duration.ofSeconds(45);

  /** A manager and a worker that run one build, and the latencies measured on them. */
  private static final class Build {
    private final String name;
    private final Path launcher;
    private final Host manager;
    private final Host worker;
    private final Waits start = new Waits();
    private final Waits list = new Waits();
    private final Waits write = new Waits();

    Build(Lab lab, String name, Path launcher) {
      this.name = name;
      this.launcher = launcher;
      manager = lab.host(name + "0");
      worker = lab.host(name + "1");
      List.of(manager, worker).forEach(host -> host.daemon().of(launcher));
      Swarms.init(manager).join(worker);
    }

    void tellSizes(Journal journal) throws IOException {
      String disk =
          Programs.run(List.of("du", "-sm", launcher.resolveSibling("..").toString())).line();
      journal.atMost(name + ": MB on disk", Integer.parseInt(disk.split("\t")[0]), 140);
      tellMemory(journal, "manager", manager.daemon(), 100);
      tellMemory(journal, "worker", worker.daemon(), 75);
    }

    private void tellMemory(Journal journal, String role, Daemon daemon, int wanted)
        throws IOException {
      journal.atMost(
          "%s: MB resident of an idle %s, %d of them pages of files"
              .formatted(name, role, daemon.kilobytes("RssFile") / 1024),
          daemon.kilobytes("VmRSS") / 1024.0,
          wanted);
    }

    void ask(int turn) throws Exception {
      list.note(() -> manager.swarm("node", "ls").ok());
      ObjectNode config =
          JsonNodeFactory.instance.objectNode().put("Name", "c" + turn).put("Data", "eA==");
      try (ApiClient client = new ApiClient(Endpoint.parse(manager.daemon().url()))) {
        write.note(() -> client.post(Target.of("configs", "create"), config));
      }
    }

    void restart() throws Exception {
      worker.daemon().stop();
      start.note(worker.daemon()::start);
      Swarms.of(manager).awaitReady(worker);
    }
  }

  @Test
  void measuresDiskSizeMemoryStartupAndLatency() throws Exception {
    try (Lab lab = Lab.open("footprint")) {
      Build now = new Build(lab, "now", Daemon.program());
      Build before =
          new Build(
              lab,
              "before",
              Optional.ofNullable(System.getProperty("swarm.before"))
                  .map(home -> Path.of(home, "bin", "swarm"))
                  .orElseGet(Daemon::program));
      Until.pause(IDLE);
      before.tellSizes(lab.journal());
      now.tellSizes(lab.journal());
      for (int turn = 0; turn < CALLS; turn++) {
        before.ask(turn);
        now.ask(turn);
      }
      for (int turn = 0; turn < STARTS; turn++) {
        before.restart();
        now.restart();
      }
      lab.journal().compared("a daemon's start", now.start, before.start, 1);
      lab.journal().compared("swarm node ls", now.list, before.list, 1);
      lab.journal().compared("a new config", now.write, before.write, 1);
    }
  }
}
