package dev.swarm.cli.e2e.stories;

import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Laptop;
import dev.swarm.cli.e2e.lab.LatencyRecorder;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Pushes a new image from a laptop over SSH, against {@code docker save | ssh docker load}. The
 * properties {@code push.megabytes}, {@code push.rounds} and {@code push.roundTripMillis} change
 * the defaults.
 */
@NeedsHosts
final class RemotePushBenchmark {
  private static final int MEGABYTES = Integer.getInteger("push.megabytes", 100);
  private static final int ROUNDS = Integer.getInteger("push.rounds", 5);
  private static final int ROUND_TRIP_MILLIS = Integer.getInteger("push.roundTripMillis", 50);

  @Test
  void classicStore() throws Exception {
    compare("--feature=containerd-snapshotter=false");
  }

  @Test
  void containerdStore() throws Exception {
    compare(ImageBuilder.CONTAINERD_STORE);
  }

  private static void compare(String store) throws Exception {
    try (TestEnvironment lab = TestEnvironment.open("remote-push")) {
      Host server = lab.host("server");
      Host client = lab.host("laptop");
      List.of(server, client).forEach(host -> host.engine().with(store));
      SwarmSetup.start(server);
      Laptop laptop = Laptop.start(client, Duration.ofMillis(ROUND_TRIP_MILLIS), server);
      LatencyRecorder push = new LatencyRecorder();
      LatencyRecorder load = new LatencyRecorder();
      for (int round = 0; round < ROUNDS; round++) {
        String image = "web:" + round;
        build(laptop, image);
        push.measure(
            () -> run(laptop, "swarm -H " + Laptop.swarmUrl(server) + " image push " + image));
        load.measure(() -> run(laptop, "docker save " + image + " | ssh server docker load"));
      }
      String row =
          "pushing %d MB from %d ms away, %s".formatted(MEGABYTES, ROUND_TRIP_MILLIS, store);
      lab.journal().compared(row, push, load, 1.3);
    }
  }

  private static void build(Laptop laptop, String image) {
    String script =
        """
        docker run --name=build --network=none busybox sh -c 'head -c %d000000 /dev/urandom >/data' &&
        docker commit build %s && docker rm build
        """
            .formatted(MEGABYTES, image);
    laptop.run(script).ok();
  }

  /** Logs each line of the output with the time since the command's start. */
  private static void run(Laptop laptop, String command) {
    String script =
        """
        start=${EPOCHREALTIME/[.,]}
        %s | while read -r line; do echo "$(((${EPOCHREALTIME/[.,]} - start) / 1000)) ms: $line"; done
        """
            .formatted(command);
    String timeline = laptop.run(script).ok();
    laptop.host().lab().journal().step(command + "\n" + timeline);
  }
}
