package dev.swarm.cli.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Restarts hosts with other versions of an application, each of which declares one service. */
final class ApplicationGenerator {
  private static final int VERSIONS = 4;

  private final Choices choose;
  private final List<String> declarations = new ArrayList<>();

  ApplicationGenerator(Choices choose) {
    this.choose = choose;
    String flags =
        choose.maybe(50, "--changes")
            + choose.maybe(70, choose.of("--sharded", "--start-first", "--canary"));
    int payload = 1;
    for (int version = 1; version <= VERSIONS; version++) {
      if (choose.random().percent(70)) {
        payload = version;
      }
      declarations.add(
          "client declare%s app %d%s &"
              .formatted(flags, version, choose.maybe(85, payload + " " + choose.of(3, 3, 4))));
    }
  }

  /** Changes the version of one host, or of all. */
  String next() {
    return choose.random().oneIn(3) ? deployToAll() : restart(choose.host(), version());
  }

  String deployToAll() {
    int version = version();
    return IntStream.range(0, choose.setup().workers())
        .mapToObj(host -> restart("host-" + host, version))
        .collect(Collectors.joining("\nsleep " + choose.seconds(0, 6000) + "\n"));
  }

  private int version() {
    return 1 + choose.random().below(VERSIONS);
  }

  private String restart(String host, int version) {
    return "fault %s --version=%d --for=%s %s\n%s"
        .formatted(
            choose.of("shut-down", "crash", "power-off"),
            version,
            choose.seconds(500, choose.random().oneIn(5) ? 30_000 : 3000),
            host,
            declarations.get(version - 1));
  }
}
