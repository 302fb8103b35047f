package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.remedy.MessageCase;
import dev.swarm.cli.remedy.RealTime;
import dev.swarm.cli.remedy.Terminal;
import dev.swarm.worker.engine.TaskCommand.Output;
import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows the advice of deploys, rollouts and Compose commands, with the real client. */
@Timeout(120)
class StackMessageTest implements Terminal {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir Path folder;
  private StackTestCluster cluster;
  private String directory = "app";

  static Stream<MessageCase> cases() {
    return MessageCase.Table.STACKS.cases();
  }

  @BeforeEach
  void startSwarm() throws IOException {
    cluster =
        new StackTestCluster(
            folder, (engine, node) -> new VolumeEngine(engine, folder.resolve(node + "-volumes")));
  }

  @AfterEach
  void stopSwarm() throws IOException {
    cluster.close();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void adviceWorks(MessageCase test) throws IOException {
    test.play(this, Files.createDirectory(folder.resolve("app")));
  }

  /** Runs a command in the directory of the project {@code app}, without asking a registry. */
  @Override
  public Output swarm(String line) {
    String local =
        line.replaceFirst("^compose (up|create)\\b", "$0 --pull=never")
            .replaceFirst(
                "^compose ", "$0-p app --project-directory=" + folder.resolve(directory) + " ")
            .replaceFirst("^stack deploy\\b", "$0 --resolve-image=never")
            .replaceFirst("^service (create|update)\\b", "$0 --no-resolve-image");
    Outcome outcome = cluster.run("y\n", local.split(" "));
    return new Output(outcome.code() == 0, outcome.out() + outcome.err());
  }

  @Override
  public void arrange(String step, Map<String, String> variables) {
    List<String> words = List.of(step.split(" "));
    switch (words.getFirst()) {
      case "cd" -> directory = words.get(1);
      case "move" -> move(words.get(1), words.get(2));
      case "rename" -> rename(words.get(1));
      case "stop" -> stopWorker();
      case "outage" -> failCalls(words.get(1));
      case "recovery" -> cluster.beforeCall = _ -> {};
      default -> throw new IllegalArgumentException("unknown step: " + step);
    }
  }

  @Override
  public String read(String file) {
    try {
      return Files.readString(folder.resolve("app").resolve(file).normalize());
    } catch (IOException e) {
      return e.toString();
    }
  }

  private void move(String from, String to) {
    try {
      Files.move(folder.resolve(from), folder.resolve(to));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void rename(String hostname) {
    try {
      cluster.renameWorker(hostname);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void stopWorker() {
    try {
      cluster.stopWorker();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Makes the managers unavailable for the calls of one gRPC method. */
  private void failCalls(String method) {
    cluster.beforeCall =
        called -> {
          if (called.endsWith("/" + method)) {
            throw Status.UNAVAILABLE.withDescription("no leader").asRuntimeException();
          }
        };
  }

  @Override
  public boolean waitUntil(BooleanSupplier condition) {
    return RealTime.waitUntil(condition, PATIENCE, Duration.ofMillis(50));
  }
}
