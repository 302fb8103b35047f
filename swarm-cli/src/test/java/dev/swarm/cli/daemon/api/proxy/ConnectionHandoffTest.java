package dev.swarm.cli.daemon.api.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectionHandoffTest {
  private final List<String> happened = new ArrayList<>();

  private ConnectionHandoff successor(boolean inputMayComeFirst) {
    return new ConnectionHandoff(
        inputMayComeFirst,
        new ConnectionHandoff.Listener() {
          @Override
          public void exchangeEnds(boolean clientHasEnded) {
            happened.add(clientHasEnded ? "all ends" : "ends");
          }

          @Override
          public void toDaemon(ByteBuffer first) {
            happened.add("us " + StandardCharsets.UTF_8.decode(first));
          }

          @Override
          public void toEngine(ByteBuffer first) {
            happened.add("engine " + StandardCharsets.UTF_8.decode(first));
          }
        });
  }

  /**
   * Events: q request sent, p response delivered, e engine takes over, s engine sends, c client
   * sends, l client leaves.
   */
  @ParameterizedTest
  @CsvSource({
    "qpc, 'ends,us x', false",
    "pqc, 'ends,us x', false",
    "qcp, 'ends,us x', false",
    "qscp, 'ends,us x', true",
    "qcs, 'engine x', true",
    "qcsp, 'engine x', true",
    "qcs, '', false",
    "qec, 'engine x', false",
    "qce, 'engine x', false",
    "eqpc, 'engine x', false",
    "qpec, 'ends,us x', false",
    "qpl, 'ends,all ends', false",
    "qlp, 'all ends', false",
    "qle, '', false",
    "q, '', false",
    "p, '', false",
  })
  void connectionOwnerIsDecidedOnceForEachEventOrder(
      String order, String outcome, boolean inputMayComeFirst) {
    ConnectionHandoff connectionHandoff = successor(inputMayComeFirst);
    for (int i = 0; i < order.length(); i++) {
      char event = order.charAt(i);
      switch (event) {
        case 'q' -> connectionHandoff.onRequestSent();
        case 'p' -> {
          boolean _ = connectionHandoff.onResponseDelivered();
        }
        case 'e' ->
            assertEquals(
                !connectionHandoff.isOwnedByDaemon(), connectionHandoff.tryAssignToEngine());
        case 's' -> connectionHandoff.onEngineOutput();
        case 'c' -> connectionHandoff.clientSent(ByteBuffer.wrap(new byte[] {'x'}));
        case 'l' ->
            assertEquals(!connectionHandoff.isOwnedByDaemon(), connectionHandoff.onClientEof());
        default -> throw new AssertionError(event);
      }
    }
    assertEquals(outcome, String.join(",", happened));
  }

  @Test
  void daemonRegainsConnectionOnlyAfterRequestAndResponseEnd() {
    ConnectionHandoff connectionHandoff = successor(false);
    assertFalse(connectionHandoff.onResponseDelivered());
    connectionHandoff.onRequestSent();
    assertTrue(connectionHandoff.isOwnedByDaemon());
  }

  @Test
  void engineEofClosesClientConnectionOnlyIfEngineKeepsServingThatClient() {
    ConnectionHandoff ours = successor(false);
    ours.requestEnds();
    assertFalse(ours.onResponseDelivered());
    assertFalse(ours.onEngineEof(), "it is ours as soon as the request is sent");

    ConnectionHandoff engines = successor(true);
    engines.requestEnds();
    engines.onRequestSent();
    engines.clientSent(ByteBuffer.allocate(1));
    assertFalse(engines.onResponseDelivered());
    assertTrue(engines.onEngineEof(), "the client would wait for ever");
  }
}
