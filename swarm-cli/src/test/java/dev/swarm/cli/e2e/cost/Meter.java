package dev.swarm.cli.e2e.cost;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.cost.CostTable.Row;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/** Makes a row's call on one site, and measures its CPU time. */
final class Meter implements Closeable {
  /**
   * CPU times in milliseconds.
   *
   * @param daemons of the daemons and engines of both nodes, until they are idle again
   * @param client of the command, the dashboard's server or the Java program; 0 for the API
   */
  record Cost(double daemons, double client) {
    /** Other work can only add to a CPU time, so the lowest of several is the best estimate. */
    Cost lowest(Cost other) {
      return new Cost(Math.min(daemons, other.daemons), Math.min(client, other.client));
    }
  }

  private static final List<String> TIME =
      List.of("bash", "-c", "TIMEFORMAT=$'\\n%3U %3S'; time \"$@\" >/dev/null", "time");
  private static final int WARM_UP_CALLS = 100;

  private record Dashboard(Process process, HttpCaller browser) {}

  private final Site site;
  private final HttpCaller api;
  private @Nullable Dashboard dashboard;
  private @Nullable JavaCaller java;

  Meter(Site site) {
    this.site = site;
    this.api = new HttpCaller(site.product().url(site.manager()));
  }

  Site site() {
    return site;
  }

  HttpCaller api() {
    return api;
  }

  /** Starts the dashboard and the Java program, which need a swarm. */
  void startClients() throws IOException {
    Process process =
        new ProcessBuilder(
                DaemonProcess.program().toString(),
                "dashboard",
                "--host=" + site.manager().daemon().url())
            .redirectError(site.manager().log("dashboard").toFile())
            .start();
    URI link = URI.create(Objects.requireNonNull(process.inputReader().readLine()));
    dashboard = new Dashboard(process, HttpCaller.ofDashboard(link));
    for (int call = 0; call < WARM_UP_CALLS; call++) {
      dashboard.browser().send("GET /nodes");
    }
    java = new JavaCaller(site);
  }

  Cost measure(Row row, Caller caller) {
    site.run(row.before());
    DoubleSupplier call = prepare(row, caller);
    CpuClock daemons = site.daemons();
    double start = daemons.millisWhenIdle();
    double client = call.getAsDouble();
    Cost cost = new Cost(daemons.millisWhenIdle() - start, client);
    site.run(row.after());
    return cost;
  }

  /** Returns the call, whose result is the client's CPU time. */
  private DoubleSupplier prepare(Row row, Caller caller) {
    return switch (caller) {
      case API -> {
        String request = site.expand(row.api());
        yield timed(new CpuClock(List.of()), () -> api.send(request));
      }
      case DASHBOARD -> {
        String request = site.expand(row.api());
        Dashboard server = Objects.requireNonNull(dashboard);
        CpuClock clock = new CpuClock(List.of(server.process().pid()));
        yield timed(clock, () -> server.browser().send(request));
      }
      case JAVA -> {
        JavaCaller program = Objects.requireNonNull(java);
        yield timed(program.clock(), () -> program.call(row.command()));
      }
      case CLI -> {
        List<String> words = site.words(row);
        yield () -> command(row, words);
      }
    };
  }

  private static DoubleSupplier timed(CpuClock client, Runnable call) {
    return () -> {
      double start = client.millis();
      call.run();
      return client.millis() - start;
    };
  }

  private double command(Row row, List<String> words) {
    CommandResult result =
        site.process(row.onWorker() ? site.worker() : site.manager(), TIME, words);
    assertEquals(row.exit(), result.code(), result::toString);
    String[] seconds = result.err().lines().toList().getLast().split("\\s", -1);
    return 1_000 * Arrays.stream(seconds).mapToDouble(Double::parseDouble).sum();
  }

  @Override
  public void close() throws IOException {
    api.close();
    if (dashboard != null) {
      dashboard.process().destroyForcibly();
      dashboard.browser().close();
    }
    if (java != null) {
      java.close();
    }
  }
}
