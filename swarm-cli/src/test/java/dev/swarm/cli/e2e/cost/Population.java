package dev.swarm.cli.e2e.cost;

import dev.swarm.cli.e2e.lab.Concurrently;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Fills a swarm with objects that no measured command names: {@link Site#size} each of services,
 * pending tasks, secrets, configs and volumes, and a stack and a network for every ten services.
 */
final class Population {
  private static final int STACK_SERVICES = 10;
  private static final int LANES = 4;
  private static final int WARM_UP_ROUNDS = 100;

  private static final String SERVICE =
      """
        s%1$d:
          image: busybox
          secrets: [k%1$d]
          configs: [c%1$d]
          volumes: ["v%1$d:/data"]
          deploy: {replicas: 0}
      """;

  /** A volume would allow only one replica. */
  private static final String PENDING_SERVICE =
      """
        s0:
          image: busybox
          secrets: [k0]
          configs: [c0]
          deploy: {replicas: 10, placement: {constraints: [node.labels.missing==true]}}
      """;

  private Population() {}

  static void addTo(Site site, HttpCaller api) {
    site.write("other.yml", stack());
    inLanes(
        site.size() / STACK_SERVICES,
        stack ->
            site.run(
                List.of("stack deploy -d --resolve-image=never -c {dir}/other.yml other" + stack)));
    inLanes(
        site.size(),
        volume -> api.send("POST /volumes/create {\"Name\":\"other%d\"}".formatted(volume)));
    // Otherwise only the larger swarms would have compiled the code that all requests share.
    for (int round = 0; round < WARM_UP_ROUNDS; round++) {
      api.send("POST /configs/create {\"Name\":\"warm\",\"Data\":\"eA==\"}");
      api.send("GET /nodes");
      api.send("DELETE /configs/warm");
    }
  }

  /** Overlaps the actions' waits for the disk. */
  private static void inLanes(int count, IntConsumer action) {
    Concurrently.forEach(
        IntStream.range(0, LANES).boxed().toList(),
        lane -> IntStream.iterate(lane, i -> i < count, i -> i + LANES).forEach(action));
  }

  private static String stack() {
    return "services:\n"
        + PENDING_SERVICE
        + repeat(1, SERVICE)
        + "volumes:\n"
        + repeat(1, "  v%d: {}\n")
        + "secrets:\n"
        + repeat(0, "  k%d: {file: data}\n")
        + "configs:\n"
        + repeat(0, "  c%d: {file: data}\n");
  }

  private static String repeat(int first, String format) {
    return IntStream.range(first, STACK_SERVICES)
        .mapToObj(format::formatted)
        .collect(Collectors.joining());
  }
}
