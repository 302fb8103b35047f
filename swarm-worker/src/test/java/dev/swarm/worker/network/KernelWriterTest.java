package dev.swarm.worker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.network.kernel.Batch;
import dev.swarm.core.network.kernel.KernelState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests conntrack cleanup with a script that records each command and imitates conntrack. */
class KernelWriterTest {
  private static final Batch CLEANUP =
      new Batch(Batch.Tool.CONNTRACK, KernelState.HOST, List.of("-D -p udp", "-D -p tcp"), true);
  private static final Batch CHANGE =
      new Batch(Batch.Tool.NFT, KernelState.HOST, List.of("add table ip swarm"), false);

  @TempDir Path directory;

  private KernelWriter writer(String conntrack, ExecutorService pipes) {
    String script = "cd \"$0\"; echo \"$*\" >> calls; [ $1 = conntrack ] || exit 0; " + conntrack;
    return new KernelWriter(
        new KernelPrograms(List.of("sh", "-c", script, directory.toString()), pipes),
        Duration.ofSeconds(2));
  }

  private List<String> calls() throws IOException {
    return Files.readAllLines(directory.resolve("calls"));
  }

  @Test
  void conntrackWithoutBatchSupportIsRunOncePerDeletion() throws IOException {
    String version146 =
        """
        [ $2 = -R ] && echo "conntrack v1.4.6 (conntrack-tools): unknown option" >&2 && exit 2
        echo "conntrack v1.4.6 (conntrack-tools): 0 flow entries have been deleted." >&2; exit 1
        """;
    try (ExecutorService pipes = Executors.newVirtualThreadPerTaskExecutor()) {
      writer(version146, pipes).apply(List.of(CLEANUP, CLEANUP));
    }

    assertEquals(
        List.of(
            "conntrack -R -",
            "conntrack -D -p udp",
            "conntrack -D -p tcp",
            "conntrack -D -p udp",
            "conntrack -D -p tcp"),
        calls());
  }

  @Test
  void onlyDeletionsThatMatchAListedEntryAreRun() throws IOException {
    String matching = "-D -p tcp --state ESTABLISHED --orig-src 10.0.1.6";
    List<String> lines =
        List.of(
            "-D -p udp --dst-nat --reply-src 10.0.1.6",
            matching,
            "-D -p tcp --state ESTABLISHED --orig-src 10.0.1.8");
    List<Batch> batch = List.of(new Batch(Batch.Tool.CONNTRACK, KernelState.HOST, lines, true));
    String conntrack =
"""
[ $2 = -R ] && exec cat > deleted
echo "tcp 6 99 ESTABLISHED src=10.0.1.6 dst=10.0.1.7 sport=4000 dport=80 use=1"
echo "tcp 6 99 TIME_WAIT src=10.0.1.8 dst=10.0.1.7 sport=4000 dport=80 use=1"
""";
    try (ExecutorService pipes = Executors.newVirtualThreadPerTaskExecutor()) {
      writer(conntrack, pipes).apply(batch);
    }
    assertEquals(List.of(matching), Files.readAllLines(directory.resolve("deleted")));

    try (ExecutorService pipes = Executors.newVirtualThreadPerTaskExecutor()) {
      writer(conntrack + "exit 1", pipes).apply(batch);
    }
    assertEquals(lines, Files.readAllLines(directory.resolve("deleted")), "the listing failed");
  }

  @Test
  void failedConntrackCleanupDoesNotFailTheNetworkChange() throws IOException {
    try (ExecutorService pipes = Executors.newVirtualThreadPerTaskExecutor()) {
      writer("exit 127", pipes).apply(List.of(CLEANUP, CHANGE));
    }

    assertEquals("nft -f -", calls().getFirst());
  }

  @Test
  void hangingConntrackCleanupDoesNotBlockLaterChanges() throws IOException {
    try (ExecutorService pipes = Executors.newVirtualThreadPerTaskExecutor()) {
      KernelWriter writer =
          writer("until [ -e released ]; do sleep 0.1; done; echo ended >> calls", pipes);
      writer.apply(List.of(CLEANUP));
      writer.apply(List.of(CHANGE));
      Files.createFile(directory.resolve("released"));
    }

    assertEquals("ended", calls().getLast());
    assertEquals(3, calls().size());
  }
}
