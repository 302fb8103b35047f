package dev.swarm.node.client;

import static dev.swarm.node.client.ImageEngine.TIMEOUT;
import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.swarm.testkit.TestCluster;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.SubscribeLogsMessage;
import docker.swarmkit.v1.Task;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class FeedTest {
  private final BlockingQueue<String> output = new LinkedBlockingQueue<>();

  @AutoClose
  private final TestCluster cluster = TestCluster.start(0, node -> new ImageEngine(output));

  private final FaultyChannel faults = new FaultyChannel(cluster.channel());
  private final SwarmClient client = SwarmClient.of(faults);

  private static <T> T next(Feed<T> feed) {
    return feed.poll(TIMEOUT).orElseThrow();
  }

  @Test
  void eventsArriveInOrderWithoutSecretData() {
    try (Feed<Event<Secret>> events = client.secrets().events()) {
      Secret created = client.secrets().create("password", new byte[] {1});
      Secret updated = client.secrets().setLabels("password", Map.of("a", "b"));
      client.secrets().remove("password");

      assertEquals(new Event.Created<>(created), next(events));
      assertEquals(new Event.Updated<>(created, updated), next(events));
      assertEquals(new Event.Removed<>(updated), next(events));
      assertTrue(created.getSpec().getData().isEmpty());
      assertEquals(Optional.empty(), events.poll(Duration.ZERO));
    }
  }

  @Test
  void brokenEventFeedReportsAGapAndContinues() {
    try (Feed<Event<Message>> events = client.events()) {
      faults.loseRequest("Watch", () -> {});
      faults.breakStreams();
      assertTrue(events.stream().anyMatch(event -> event instanceof Event.Gap));

      Config config = client.configs().create("site", new byte[] {1});

      assertTrue(events.stream().anyMatch(new Event.Created<>(config)::equals));
    }
  }

  @Test
  void closeEndsABlockedReader() {
    Feed<Event<Secret>> events = client.secrets().events();
    CompletableFuture<Long> count = CompletableFuture.supplyAsync(() -> events.stream().count());

    events.close();

    assertEquals(0, count.join());
  }

  @Test
  void followedLogsResumeWithoutLossOrDuplicates() {
    cluster.addNode("first");
    Task task =
        client.services().create(container("web", "nginx")).awaitRunning(TIMEOUT).getFirst();
    output.add("one\ntwo");
    try (Feed<LogLine> lines = client.services().logs("web", LogQuery.all().follow())) {
      assertEquals("one", next(lines).text());
      assertEquals("two", next(lines).text());

      faults.breakStreams();
      output.add("three");

      LogLine third = next(lines);
      assertEquals("three", third.text());
      assertEquals(task.getId(), third.taskId());
    }
    try (Feed<LogLine> lines = client.tasks().logs(task.getId(), LogQuery.tail(1).follow())) {
      assertEquals("three", next(lines).text());

      faults.breakStreams();
      output.add("four\nfive");

      assertEquals("four", next(lines).text());
      assertEquals("five", next(lines).text());
    }
    try (Stream<LogLine> lines = client.services().logs("web", LogQuery.tail(2)).stream()) {
      assertEquals(List.of("four", "five"), lines.map(LogLine::text).toList());
    }
  }

  @Test
  void resumedLogsSkipOnlyDeliveredLinesIfTimestampsAreEqual() {
    LogLineSource<LogLine> source =
        LogLineSource.ofLines(LogSelector.getDefaultInstance(), LogQuery.all(), Instant.EPOCH);
    var _ = source.request();
    assertEquals(2, source.items(simultaneous("a", "b")).size());

    var _ = source.request();

    assertEquals(
        List.of("c"),
        source.items(simultaneous("a", "b", "c")).stream().map(LogLine::text).toList());
  }

  @Test
  void emptyTailIsRequestedAgainOnlyUntilACallWasEstablished() {
    LogLineSource<LogLine> source =
        LogLineSource.ofLines(
            LogSelector.getDefaultInstance(), LogQuery.tail(1).follow(), Instant.ofEpochSecond(7));
    var first = source.request();
    assertEquals(first, source.request());

    source.wasEstablished();

    assertEquals(
        LogQuery.all().since(Instant.ofEpochSecond(7)).follow().options(),
        source.request().getOptions());
  }

  @Test
  void resumedLogsOmitRemovedServicesAndFailWithoutAny() {
    LogSelector stack = LogSelector.newBuilder().addServiceIds("s1").addServiceIds("s2").build();
    LogLineSource<LogLine> source =
        LogLineSource.ofLines(stack, LogQuery.all().follow(), Instant.EPOCH);
    assertEquals(stack, source.request().getSelector());
    assertTrue(source.resumesAfter(Status.UNAVAILABLE));
    assertEquals(stack, source.request().getSelector());

    assertTrue(source.resumesAfter(Status.NOT_FOUND.withDescription("service s1 not found")));
    assertEquals(List.of("s2"), source.request().getSelector().getServiceIdsList());
    assertFalse(source.resumesAfter(Status.NOT_FOUND.withDescription("service s2 not found")));
  }

  private static SubscribeLogsMessage simultaneous(String... lines) {
    SubscribeLogsMessage.Builder message = SubscribeLogsMessage.newBuilder();
    for (String line : lines) {
      message.addMessagesBuilder().setData(ByteString.copyFromUtf8(line));
    }
    return message.build();
  }
}
