package dev.swarm.manager.report.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.v1.Alert;
import dev.swarm.v1.AlertOutbox;
import dev.swarm.v1.Problem;
import dev.swarm.v1.ReceiverSpec;
import dev.swarm.v1.ReceiverSpec.Format;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AlertMessageTest {
  private static Alert.Builder alert(String service, String summary) {
    return Alert.newBuilder()
        .setProblem(
            Problem.newBuilder()
                .setKind("ServiceCrashLooping")
                .setObject("service/" + service)
                .setSeverity(Problem.Severity.WARNING)
                .setSummary(summary)
                .setRemedy("fix it"));
  }

  private static JsonNode body(Format format, Alert.Builder... alerts) throws IOException {
    return new ObjectMapper().readTree(text(format, AlertOutbox.getDefaultInstance(), alerts));
  }

  private static String text(Format format, AlertOutbox outbox, Alert.Builder... alerts) {
    ReceiverSpec spec = ReceiverSpec.newBuilder().setName("ops").setFormat(format).build();
    return new AlertMessage(
            spec, Stream.of(alerts).map(Alert.Builder::build).toList(), outbox, "c1", "m1")
        .body();
  }

  @Test
  void taskErrorCannotLeaveItsCodeBlockOrMentionPeople() throws IOException {
    Alert.Builder alert = alert("web", "``` <!channel> @everyone");
    assertEquals(
        "```\n"
            + "Swarm manager m1 reports:\n"
            + "[WARNING] ServiceCrashLooping service/web\n"
            + "  ''' &lt;!channel&gt; @everyone\n"
            + "  Remedy: fix it\n"
            + "```",
        body(Format.SLACK, alert).path("text").asText());
    assertEquals("[]", body(Format.DISCORD, alert).at("/allowed_mentions/parse").toString());
  }

  @Test
  void embeddedManagerNamesJavaMethods() {
    String advice = "run 'swarm service ps web'";
    Alert.Builder alert = alert("web", advice).addEffects(advice);
    alert.getProblemBuilder().setRemedy(advice);
    for (Format format : List.of(Format.JSON, Format.TEXT, Format.SLACK)) {
      String text = text(format, AlertOutbox.getDefaultInstance(), alert);
      assertTrue(text.contains("tasks().ofService(") && !text.contains("swarm service"), text);
    }
  }

  @Test
  void longChatMessageKeepsItsCriticalAlert() throws IOException {
    Alert.Builder[] alerts =
        IntStream.range(0, 100)
            .mapToObj(i -> alert("s" + i, "x".repeat(500)))
            .toArray(Alert.Builder[]::new);
    alerts[99].getProblemBuilder().setSeverity(Problem.Severity.CRITICAL);
    String text = body(Format.DISCORD, alerts).path("content").asText();
    assertTrue(text.length() <= 2000 && text.contains("s99") && text.contains("shortened"), text);
  }

  @Test
  void jsonFiresUntilAllItsAlertsHaveEnded() throws IOException {
    Alert.Builder ended = alert("web", "a").setEndedAt(Durations.toWire(Instant.ofEpochSecond(60)));
    JsonNode mixed = body(Format.JSON, ended, alert("db", "b"));
    assertEquals(List.of("firing", "resolved", "firing"), mixed.findValuesAsText("status"));
    assertEquals(
        List.of("1970-01-01T00:01:00Z", "0001-01-01T00:00:00Z"), mixed.findValuesAsText("endsAt"));
    assertEquals("SwarmServiceCrashLooping", mixed.at("/commonLabels/alertname").asText());
    assertFalse(mixed.path("commonLabels").has("object"));
    assertEquals(
        mixed.findValue("fingerprint"),
        body(Format.JSON, alert("web", "other")).findValue("fingerprint"));
    assertEquals("resolved", body(Format.JSON, ended).path("status").asText());
  }

  @Test
  void groupFiresWhileAnEarlierAlertIsOpen() throws IOException {
    Alert.Builder ended = alert("web", "a").setEndedAt(Durations.toWire(Instant.ofEpochSecond(60)));
    AlertOutbox.Builder outbox =
        AlertOutbox.newBuilder().addAlerts(ended).addAlerts(alert("db", "b").setDelivered(true));
    JsonNode whole = new ObjectMapper().readTree(text(Format.JSON, outbox.build(), ended));
    assertEquals(List.of("firing", "resolved", "firing"), whole.findValuesAsText("status"));
    JsonNode retry =
        new ObjectMapper()
            .readTree(text(Format.JSON, outbox.setFailure("HTTP status 413").build(), ended));
    assertEquals(List.of("firing", "resolved"), retry.findValuesAsText("status"));
    assertEquals(1, retry.path("truncatedAlerts").asInt());
  }

  @Test
  void endOfALostQuorumDoesNotResolveTheOtherAlerts() throws IOException {
    Alert.Builder quorum = alert("", "a");
    quorum.getProblemBuilder().setKind("NoQuorum");
    assertEquals("c1/NoQuorum/m1", body(Format.JSON, quorum).path("groupKey").asText());
    assertEquals("c1", body(Format.JSON, alert("db", "b")).path("groupKey").asText());
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 20, 200})
  void textStaysUnder4096Bytes(int count) {
    Alert.Builder[] alerts =
        IntStream.range(0, count)
            .mapToObj(i -> alert("é" + i, "é".repeat(700)))
            .toArray(Alert.Builder[]::new);
    String text = text(Format.TEXT, AlertOutbox.getDefaultInstance(), alerts);
    assertTrue(
        text.getBytes(StandardCharsets.UTF_8).length < 4096
            && text.contains("é2\n")
            && text.contains("shortened"),
        text);
  }
}
