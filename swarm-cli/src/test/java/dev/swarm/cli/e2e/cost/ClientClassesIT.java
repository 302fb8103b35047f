package dev.swarm.cli.e2e.cost;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.cli.e2e.cost.CostTable.Group;
import dev.swarm.cli.e2e.cost.CostTable.Row;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * The commands that list or inspect start about as fast as {@code node ls}. A client's time goes
 * into loading classes, so this test counts those instead of measuring time.
 */
@NeedsHosts
@FullSuiteOnly
final class ClientClassesIT {
  /** Each costs up to 1 ms. The first pattern switch alone generates over 20. */
  private static final int UNCACHED_MAX = 20;

  /** The JVM loads every class of a cache, so a command with a larger cache loads many more. */
  private static final double TOTAL_RATIO_MAX = 1.25;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("client-classes");

  @Test
  void commandsThatListOrInspectLoadFewClassesBesidesTheSmallCache() throws IOException {
    assumeTrue(
        Files.exists(DaemonProcess.program().resolveSibling("../lib/client-read.aot")),
        "needs a distribution with AOT caches");
    CostTable table = CostTable.read();
    Site site = start(table);

    Map<String, List<String>> logs = new LinkedHashMap<>();
    for (Group group : table.groups()) {
      List<Row> rows = group.rows().stream().filter(Row::listsOrInspects).toList();
      if (!rows.isEmpty()) {
        site.run(group.setup());
        for (Row row : rows) {
          logs.put(row.command(), classLog(site, row));
        }
      }
    }

    int base = loaded(Objects.requireNonNull(logs.get("node ls"))).size();
    assertAll(
        logs.entrySet().stream().map(each -> () -> check(each.getKey(), each.getValue(), base)));
  }

  private Site start(CostTable table) {
    Site site = Site.create(lab, Product.SWARM, 0, "");
    Concurrently.forEach(List.of(site.manager(), site.worker()), Product.SWARM::start);
    table.files().forEach(site::write);
    site.run(table.setup());
    return site;
  }

  /** Returns the JVM's log of loaded and initialized classes. */
  private static List<String> classLog(Site site, Row row) throws IOException {
    Path log = site.manager().log("classes-" + row.command().replace(' ', '-'));
    String launcher =
        Files.readString(DaemonProcess.program())
            .replace(
                "dev.swarm.cli.Main",
                "-Xlog:class+load,class+init:file=" + log + " dev.swarm.cli.Main");
    CommandResult result =
        site.process(site.manager(), List.of("sh", "-c", launcher), site.words(row));
    assertFalse(result.out().isBlank(), () -> row.command() + " printed nothing: " + result.err());
    return Files.readAllLines(log);
  }

  private static List<String> loaded(List<String> log) {
    return log.stream().filter(line -> line.contains("[class,load]")).toList();
  }

  private void check(String command, List<String> log, int base) {
    List<String> classes = loaded(log);
    long uncached = classes.stream().filter(line -> !line.contains("shared objects file")).count();
    String counts =
        "%s loads %d classes, %d of them outside the AOT cache"
            .formatted(command, classes.size(), uncached);
    lab.journal().step(counts);
    assertFalse(
        log.stream()
            .anyMatch(line -> line.contains("Initializing 'com/google/protobuf/Descriptors")),
        command + " initializes protobuf: read the response as JSON");
    assertTrue(uncached <= UNCACHED_MAX, counts + ": add the command to Training");
    assertTrue(
        classes.size() <= base * TOTAL_RATIO_MAX,
        counts + ": select a smaller cache in the launcher");
  }
}
