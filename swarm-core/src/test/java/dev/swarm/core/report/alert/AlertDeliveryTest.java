package dev.swarm.core.report.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.report.alert.AlertDelivery.Response;
import dev.swarm.v1.Alert;
import dev.swarm.v1.AlertOutbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AlertDeliveryTest {
  private final AlertDelivery delivery = new AlertDelivery();
  private final List<Long> requestSeconds = new ArrayList<>();
  private final List<String> accepted = new ArrayList<>();
  private AlertOutbox outbox = AlertOutbox.getDefaultInstance();
  private long seconds;

  private void add(String name, boolean ended) {
    Alert.Builder alert = Alert.newBuilder();
    alert.getProblemBuilder().setObject(name);
    if (ended) {
      alert.getEndedAtBuilder().setSeconds(1);
    }
    outbox = outbox.toBuilder().addAlerts(alert).build();
  }

  /** Checks every 10 s, as a manager does. */
  private void run(int minutes, Function<List<String>, Response> receiver) {
    for (long end = seconds + minutes * 60L; seconds < end; seconds += 10) {
      long now = TimeUnit.SECONDS.toNanos(seconds);
      for (List<Alert> sent : delivery.next(outbox, false, now).stream().toList()) {
        List<String> names = sent.stream().map(alert -> alert.getProblem().getObject()).toList();
        Response response = receiver.apply(names);
        requestSeconds.add(seconds);
        accepted.addAll(response.failure().isEmpty() ? names : List.of());
        outbox = delivery.after(outbox, sent, response, now);
      }
    }
  }

  private static Response status(int status) {
    return Response.of(status, Duration.ZERO);
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 403, 413, 500})
  void rejectedAlertBlocksNeitherItsMessageNorLaterOnes(int status) {
    Function<List<String>, Response> receiver =
        names -> status(names.contains("a7") ? status : 200);
    IntStream.range(0, 20).forEach(i -> add("a" + i, false));
    run(60, receiver);
    assertEquals(19, accepted.size());
    add("later", false);
    run(1, receiver);
    assertEquals("later", accepted.getLast());
    run(16, names -> status(200));
    assertEquals("a7", accepted.getLast());
    assertEquals("", outbox.getFailure());
  }

  @Test
  void endThatIsAlwaysInvalidLeavesTheOutbox() {
    add("a", true);
    run(5, names -> status(404));
    assertEquals(1, outbox.getAlertsCount());
    run(16, names -> status(400));
    assertEquals(0, outbox.getAlertsCount());
  }

  @Test
  void lastingClientErrorBacksOffToAQuarterOfAnHour() {
    add("a", false);
    run(60, names -> status(404));
    assertEquals(List.of(0L, 30L, 80L, 180L, 380L, 780L, 1580L, 2480L, 3380L), requestSeconds);
  }

  @Test
  void unreachableReceiverGetsEverythingWithin30Seconds() {
    add("a", false);
    add("b", true);
    run(60, names -> Response.failed("the connection failed"));
    assertEquals(120, requestSeconds.size());
    run(1, names -> status(200));
    assertEquals(List.of("a", "b"), accepted);
    assertEquals(121, requestSeconds.size());
  }

  @ParameterizedTest
  @CsvSource({"429, 300, 300", "503, 300, 300", "400, 300, 300", "429, 999999999999, 3600"})
  void retryAfterAlsoHoldsBackNewAlerts(int status, long asked, long waited) {
    add("a", false);
    run(1, names -> Response.of(status, Duration.ofSeconds(asked)));
    add("b", false);
    run(61, names -> status(200));
    assertEquals(List.of(0L, waited), requestSeconds.subList(0, 2));
  }

  @Test
  void endIsRetriedAloneIfTheRepeatedAlertsMadeItsMessageTooLarge() {
    add("open", false);
    run(1, names -> status(200));
    add("ended", true);
    run(1, names -> status(outbox.getFailure().isEmpty() ? 413 : 200));
    assertEquals(List.of("open", "ended"), accepted);
  }
}
