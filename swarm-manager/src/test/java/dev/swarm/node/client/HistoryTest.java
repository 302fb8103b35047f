package dev.swarm.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.testkit.TestCluster;
import dev.swarm.v1.HistoryEvent;
import dev.swarm.v1.ListEventsRequest;
import docker.swarmkit.v1.NodeSpec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class HistoryTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @AutoClose private final TestCluster cluster = TestCluster.start(1, _ -> new ImageEngine());
  private final SwarmClient client = cluster.client();

  private HistoryEvent last(String kind) {
    return client.history().list().stream()
        .filter(event -> event.getKind().equals(kind))
        .toList()
        .getLast();
  }

  @Test
  void changesNameTheirCaller() {
    client.services().create(Specs.container("web", "nginx"));
    client.secrets().create("key", "hush".getBytes(StandardCharsets.UTF_8));
    client.nodes().setAvailability(cluster.nodes().getFirst().id(), NodeSpec.Availability.PAUSE);
    client.setRescheduleAfter("10m");

    for (String kind : List.of("service-created", "secret-created", "node-updated", "request")) {
      assertTrue(last(kind).getUser().startsWith("node "), last(kind)::toString);
    }
    assertEquals("availability active → pause", last("node-updated").getMessage());
    assertEquals("update cluster (annotations.labels)", last("request").getMessage());
    client.services().remove("web");
    var _ = client.drains().start(cluster.nodes().getFirst().id(), DrainOptions.defaults());
    assertEquals("availability pause → drain", last("node-updated").getMessage());
    assertEquals(last("request").getUser(), last("node-updated").getUser());
    assertFalse(client.history().list().toString().contains("hush"));
    assertThrows(NotFoundException.class, () -> client.history().list("nope"));
  }

  @Test
  void feedHasTheStoredEventsAndThenEachNewOneOnce() {
    client.services().create(Specs.container("web", "nginx"));
    ListEventsRequest request = ListEventsRequest.newBuilder().setName("web").build();

    Feed<HistoryEvent> feed = client.history().follow(request);
    try (feed) {
      assertEquals("service-created", feed.poll(TIMEOUT).orElseThrow().getKind());
      assertEquals(Optional.empty(), feed.poll(Duration.ZERO));
      client.services().remove("web");
      assertEquals("service-removed", feed.iterator().next().getKind());
    }
    assertFalse(feed.iterator().hasNext());
  }
}
