package dev.swarm.cli.e2e.cost;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.cost.CostTable.Group;
import dev.swarm.cli.e2e.cost.CostTable.Row;
import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsDockerCompose;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Measures the CPU time of each row of {@link CostTable}, in swarms with more and more {@linkplain
 * Population unrelated objects}, for Swarm and for Docker's swarm mode. Writes {@code costs.md}
 * into the log directory. These properties select the work:
 *
 * <ul>
 *   <li>{@code cost.commands}: a regular expression, such as {@code "service .*|node ls"}
 *   <li>{@code cost.slow}: {@code false} omits the rows that wait for containers or nodes
 *   <li>{@code cost.sizes}: by default {@code 20,200,2000}
 *   <li>{@code cost.callers}: by default {@code api,dashboard,java,cli}
 *   <li>{@code cost.products}: by default {@code swarm,docker}
 *   <li>{@code cost.rounds}: the calls of which the cheapest counts, by default 2
 * </ul>
 */
@NeedsHosts
@NeedsRealPrograms
@NeedsDockerCompose
@Timeout(value = 60, unit = TimeUnit.MINUTES)
final class CommandCostBenchmark {
  private static final String COMMANDS = System.getProperty("cost.commands", ".*");
  private static final boolean SLOW = !"false".equals(System.getProperty("cost.slow"));
  private static final List<Integer> SIZES =
      property("cost.sizes", "20,200,2000").map(Integer::valueOf).toList();
  private static final List<Caller> CALLERS =
      property("cost.callers", "api,dashboard,java,cli").map(Caller::valueOf).toList();
  private static final List<Product> PRODUCTS =
      property("cost.products", "swarm,docker").map(Product::valueOf).toList();
  private static final int ROUNDS = Integer.getInteger("cost.rounds", 2);

  private final TestEnvironment lab = TestEnvironment.open("command-cost");
  private final List<Meter> meters = new ArrayList<>();
  private final CostReport report = new CostReport(SIZES);
  private final List<String> failures = new CopyOnWriteArrayList<>();

  private static Stream<String> property(String name, String fallback) {
    return Stream.of(System.getProperty(name, fallback).toUpperCase(Locale.ROOT).split(",", -1));
  }

  @AfterEach
  void stop() throws IOException {
    try (lab) {
      for (Meter meter : meters) {
        meter.close();
      }
    }
  }

  @Test
  void measuresEveryCommand() throws IOException {
    CostTable table = CostTable.read();
    start(table);
    Path file = lab.logDirectory().resolve("costs.md");
    for (Group group : table.groups()) {
      measure(group);
      Files.writeString(file, report.table(table.rows()));
    }

    report.compareReadingClients(table.rows(), lab.journal());
    lab.journal().step("the table is in " + file);
    assertEquals(List.of(), failures);
  }

  private void start(CostTable table) throws IOException {
    BackupStore store = BackupStore.start(lab);
    for (Product product : PRODUCTS) {
      for (int size : SIZES) {
        Site site = Site.create(lab, product, size, store.s3() + size);
        table.files().forEach(site::write);
        meters.add(new Meter(site));
      }
    }
    lab.journal().step("start the swarms");
    Concurrently.forEach(meters, meter -> start(meter, table.setup()));
    List<Host> hosts =
        meters.stream()
            .map(Meter::site)
            .filter(site -> site.product() == Product.SWARM)
            .flatMap(site -> Stream.of(site.manager(), site.worker()))
            .toList();
    RealImages.caddy(hosts);
    RealImages.restic(hosts);
  }

  private static void start(Meter meter, List<String> setup) {
    Site site = meter.site();
    Concurrently.forEach(List.of(site.manager(), site.worker()), site.product()::start);
    site.run(setup);
    Population.addTo(site, meter.api());
    if (site.product() == Product.SWARM) {
      try {
        meter.startClients();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void measure(Group group) {
    List<Row> rows =
        group.rows().stream()
            .filter(row -> row.command().matches(COMMANDS))
            .filter(row -> SLOW || !row.slow())
            .toList();
    List<Meter> needed =
        meters.stream()
            .filter(meter -> rows.stream().anyMatch(row -> !callers(row, meter).isEmpty()))
            .toList();
    Concurrently.forEach(needed, meter -> attempt(() -> meter.site().run(group.setup())));
    for (Row row : rows) {
      lab.journal().step(row.command());
      if (row.slow()) {
        Concurrently.forEach(needed, meter -> measure(row, meter, 1));
      } else {
        needed.forEach(meter -> measure(row, meter, ROUNDS));
      }
    }
    Concurrently.forEach(needed, meter -> attempt(() -> meter.site().run(group.teardown())));
  }

  private void measure(Row row, Meter meter, int rounds) {
    for (Caller caller : callers(row, meter)) {
      attempt(() -> {
        for (int round = 0; round < rounds; round++) {
          report.add(row, caller, meter.site(), meter.measure(row, caller));
        }
      });
    }
  }

  private static List<Caller> callers(Row row, Meter meter) {
    return CALLERS.stream().filter(caller -> caller.makes(row, meter.site().product())).toList();
  }

  /** A failure should not cost the measurements of the other rows. */
  private void attempt(Runnable work) {
    try {
      work.run();
    } catch (AssertionError | RuntimeException e) {
      lab.journal().step("FAILED: " + e);
      failures.add(e.toString());
    }
  }
}
