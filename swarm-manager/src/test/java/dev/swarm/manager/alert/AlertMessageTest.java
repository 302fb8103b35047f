package dev.swarm.manager.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.core.spec.Durations;
import dev.swarm.v1.Alert;
import dev.swarm.v1.Problem;
import dev.swarm.v1.ReceiverSpec;
import dev.swarm.v1.ReceiverSpec.Format;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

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
    ReceiverSpec spec = ReceiverSpec.newBuilder().setName("ops").setFormat(format).build();
    return new ObjectMapper()
        .readTree(
            new AlertMessage(spec, Stream.of(alerts).map(Alert.Builder::build).toList(), "c1", "m1")
                .body());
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
}
