package dev.swarm.cli.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.host.tls.UserCredential;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests the ways in which {@link ApiClient} saves round trips. */
final class RemoteRequestsTest {
  private static final RequestTarget A = RequestTarget.of("a");
  private static final RequestTarget B = RequestTarget.of("b");

  private final AtomicInteger count = new AtomicInteger();

  private static ApiClient client(TlsTestServer server) throws IOException {
    ClientTls tls = ClientTls.of(UserCredential.parse(TlsTestServer.credential()));
    return new ApiClient(new TlsEndpoint(server.address(), tls, true));
  }

  /** Answers each request with its number, and disconnects instead of one response. */
  private TlsTestServer losingResponse(int lost) throws Exception {
    return TlsTestServer.answering(
        _ -> count.incrementAndGet() == lost ? "" : FakeDaemon.ok(count.toString()));
  }

  @Test
  void prefetchedResponseIsUsedOnceAndNotAfterAChange() throws Exception {
    try (TlsTestServer server = losingResponse(0);
        ApiClient api = client(server)) {
      api.prefetch(List.of(A, B));
      assertEquals(2, api.get(B).asInt());
      assertEquals(3, api.get(B).asInt());

      api.prefetch(List.of(A, B));
      assertEquals(6, api.post(A, null).asInt());
      assertEquals(7, api.get(A).asInt());
    }
  }

  @Test
  void errorInAPipelineAffectsOnlyItsRequest() throws Exception {
    try (TlsTestServer server =
            TlsTestServer.answering(request ->
                request.equals("GET /a") ? FakeDaemon.error(404, "gone") : FakeDaemon.ok("1"));
        ApiClient api = client(server)) {
      api.prefetch(List.of(A, B));
      assertEquals(1, api.get(B).asInt());
      assertEquals("gone", assertThrows(DaemonErrorException.class, () -> api.get(A)).getMessage());
      assertEquals(1, server.connections.size());
    }
  }

  @Test
  void requestsOfABrokenPipelineAreRepeated() throws Exception {
    try (TlsTestServer server = losingResponse(1);
        ApiClient api = client(server)) {
      api.prefetch(List.of(A, B));
      assertEquals(2, api.get(A).asInt());
      assertEquals(3, api.get(B).asInt());
    }
  }

  @Test
  void lostIdempotentRequestIsRepeatedAndNeverReportedAsUnsent() throws Exception {
    try (TlsTestServer server = losingResponse(2);
        ApiClient api = client(server)) {
      api.get(A);
      assertEquals(3, api.postIdempotent(A, Json.object()).asInt());

      server.stop();
      assertFalse(
          assertThrows(IOException.class, () -> api.postIdempotent(A, Json.object()))
              instanceof DaemonUnreachableException);
    }
  }

  @Test
  void firstRequestReportsTheFailureOfABackgroundConnection() throws Exception {
    try (TlsTestServer server = losingResponse(0);
        ApiClient api = client(server)) {
      server.stop();
      api.connectInBackground();
      assertThrows(DaemonUnreachableException.class, () -> api.get(A));
    }
  }
}
