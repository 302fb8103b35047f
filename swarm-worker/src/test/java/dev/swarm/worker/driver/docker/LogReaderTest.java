package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.engine.LogOptions;
import docker.swarmkit.v1.LogMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogReaderTest {
  private static final String FIRST = "2026-01-01T00:00:01.000000000Z first\n";
  private static final String LAST = "2026-01-01T00:00:02.000000000Z last";

  @TempDir Path directory;

  @Test
  void followedLogGetsTheLinesThatTheEngineDroppedAtTheExit() throws IOException {
    assertEquals(List.of("first\n", "last", "end"), follow(-1, FIRST, Reply.ok(FIRST + LAST)));
  }

  @Test
  void completeLogRepeatsNothing() throws IOException {
    assertEquals(
        List.of("first\n", "last", "end"), follow(-1, FIRST + LAST, Reply.ok(FIRST + LAST)));
  }

  @Test
  void tailOfZeroGetsNoEarlierLine() throws IOException {
    assertEquals(List.of("end"), follow(0, "", Reply.ok(FIRST + LAST)));
  }

  @Test
  void removalOfTheContainerIsARegularEnd() throws IOException {
    assertEquals(List.of("first\n", "end"), follow(-1, FIRST, new Reply(404, "{}")));
  }

  private List<String> follow(long tail, String followed, Reply afterwards) throws IOException {
    Recorder recorder = new Recorder();
    try (FakeDocker docker = new FakeDocker(directory);
        EngineApi api = new EngineApi(docker.address(), Duration.ofSeconds(30))) {
      docker.answer =
          request ->
              Optional.of(
                  request.target().contains("follow=true") ? Reply.ok(followed) : afterwards);
      LogReader reader = new LogReader(api, recorder);
      recorder.onSubscribe(reader.subscription());
      reader.read(
          new InspectedContainer(
              EngineApi.JSON.readTree("{\"Id\":\"c1\",\"Config\":{\"Tty\":true}}")),
          new LogOptions(true, true, true, tail, Optional.empty()),
          Instant.parse("2026-01-01T00:00:03Z"));
    }
    return recorder.seen;
  }

  private static final class Recorder implements Flow.Subscriber<LogMessage> {
    final List<String> seen = new ArrayList<>();

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(100);
    }

    @Override
    public void onNext(LogMessage line) {
      seen.add(line.getData().toStringUtf8());
    }

    @Override
    public void onError(Throwable error) {
      seen.add(error.toString());
    }

    @Override
    public void onComplete() {
      seen.add("end");
    }
  }
}
