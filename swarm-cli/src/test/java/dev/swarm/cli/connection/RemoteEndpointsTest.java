package dev.swarm.cli.connection;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.host.tls.UserCredential;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS, SSH with a fake ssh program, and failover. */
class RemoteEndpointsTest {
  private static final RequestTarget X = RequestTarget.of("x");
  private static final String OK = FakeDaemon.ok("[]");
  private static final String NO_MANAGER = FakeDaemon.error(503, "not a swarm manager");

  @TempDir Path folder;

  private static ClientTls tls() throws IOException {
    return ClientTls.of(UserCredential.parse(TlsTestServer.credential()));
  }

  private String ssh(String script) throws IOException {
    Path program = Files.writeString(folder.resolve("ssh"), "#!/bin/bash\n" + script);
    assertTrue(program.toFile().setExecutable(true));
    return program.toString();
  }

  /** The fake ssh forwards its standard streams to the port of {@code -W}, or runs the client. */
  private SshEndpoint overSsh(String url) throws IOException {
    var parsed = (SshEndpoint) Endpoint.parse(url);
    String script =
        """
        last=${!#}
        echo "$*" >> "$0.log"
        if [[ $* =~ -W\\ 127.0.0.1:([0-9]+) ]]; then
          exec 3<>/dev/tcp/127.0.0.1/${BASH_REMATCH[1]} || exit 255
          cat <&0 >&3 2>/dev/null &
          exec cat <&3
        fi
        printf 'Output of a start-up file\\nwithout a line feed: HTTP'
        client="'%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s' dev.swarm.cli.Main"
        eval "${last/swarm --host/$client --host}"
        """
            .formatted(System.getProperty("java.home"), System.getProperty("java.class.path"));
    return new SshEndpoint(ssh(script), parsed.target(), parsed.socket(), Optional.empty());
  }

  private List<Endpoint> bothTransports(TlsTestServer server) throws IOException {
    return List.of(
        new TlsEndpoint(server.address(), tls(), true),
        overSsh("ssh://manager").through(new SshEndpoint.Tunnel(server.address().port(), tls())));
  }

  private static ApiClient failover(TlsTestServer... managers) throws IOException {
    List<Endpoint> all = new ArrayList<>();
    for (TlsTestServer manager : managers) {
      all.add(new TlsEndpoint(manager.address(), tls(), true));
    }
    return new ApiClient(new FailoverEndpoint(all));
  }

  @Test
  void sshRunsDialStdioOnceForAllRequestsAndQuotesTheSocket() throws Exception {
    Path sockets = Files.createDirectory(folder.resolve("a b'$x"));
    try (FakeDaemon daemon =
            new FakeDaemon(
                sockets,
                request -> request.method().equals("DELETE") ? FakeDaemon.error(404, "gone") : OK);
        ApiClient api = new ApiClient(overSsh("ssh://me@manager:2222" + sockets + "/swarm.sock"))) {
      api.get(X);
      api.post(X, Json.object());
      assertThrows(DaemonErrorException.class, () -> api.delete(X));
      api.get(X);
      assertEquals(4, daemon.requests().stream().filter(sent -> sent.path().equals("/x")).count());
    }
    List<String> logins = Files.readAllLines(folder.resolve("ssh.log"));
    assertEquals(1, logins.size());
    assertTrue(logins.getFirst().contains("-l me -p 2222 -- manager exec "), logins::toString);
  }

  @Test
  void failedSshIsUnreachableAndShowsItsMessage() throws Exception {
    String program = ssh("echo 'me@m: Permission denied (publickey).' >&2; exit 255");
    var plain =
        new SshEndpoint(
            program, SshTarget.parse("ssh://me@m"), "/var/run/swarm.sock", Optional.empty());
    for (Endpoint endpoint : List.of(plain, plain.through(new SshEndpoint.Tunnel(2376, tls())))) {
      var error =
          assertThrows(
              DaemonUnreachableException.class, () -> new ApiClient(endpoint).post(X, null));
      assertEquals(
          "Cannot connect to the swarm daemon at "
              + endpoint
              + ": ssh exited with code 255: me@m: Permission denied (publickey).",
          error.getMessage());
    }
  }

  @Test
  void sshAddressesThatCouldBeOptionsOrCommandsAreRejected() {
    assertEquals(
        "ssh://u@[::1]:22/var/run/swarm.sock", Endpoint.parse("ssh://u@[::1]:22").toString());
    for (String bad :
        List.of(
            "ssh://",
            "ssh://-oX=y",
            "ssh://-u@h",
            "ssh://h;id",
            "ssh://u:pw@h",
            "ssh://h:0",
            "ssh://h/a\nb")) {
      assertThrows(IllegalArgumentException.class, () -> Endpoint.parse(bad), bad);
    }
  }

  @Test
  void upgradedConnectionCarriesBothDirectionsAtOnce() throws Exception {
    byte[] data = new byte[2 << 20];
    new Random(1).nextBytes(data);
    try (TlsTestServer server =
        new TlsTestServer((_, socket) -> {
          TlsTestServer.reply(socket, "HTTP/1.1 101 Switching\r\n\r\n");
          socket.getInputStream().transferTo(socket.getOutputStream());
          return !TlsTestServer.reply(socket, "after the input's end");
        })) {
      for (Endpoint endpoint : bothTransports(server)) {
        try (UpgradedConnection connection =
            new ApiClient(endpoint).upgrade(X, Json.object(), "p")) {
          connection.forward(new ByteArrayInputStream(data));
          assertArrayEquals(data, connection.input().readNBytes(data.length));
          assertEquals(
              "after the input's end",
              new String(connection.input().readAllBytes(), StandardCharsets.UTF_8));
        }
      }
    }
  }

  @Test
  void endlessUploadStopsAtARejectionAndItsConnectionIsNotReused() throws Exception {
    InputStream endless =
        new InputStream() {
          @Override
          public int read() {
            return 0;
          }

          @Override
          public int read(byte[] into, int offset, int length) {
            return length;
          }
        };
    try (TlsTestServer server =
        new TlsTestServer((request, socket) -> {
          if (request.startsWith("GET")) {
            return TlsTestServer.reply(socket, OK);
          }
          socket.getInputStream().skipNBytes(1 << 20);
          TlsTestServer.reply(socket, FakeDaemon.error(409, "no space"));
          return socket.getInputStream().transferTo(OutputStream.nullOutputStream()) < 0;
        })) {
      for (Endpoint endpoint : bothTransports(server)) {
        try (ApiClient api = new ApiClient(endpoint)) {
          var error =
              assertThrows(
                  DaemonErrorException.class,
                  () -> api.postWithoutTimeout(X, RequestBody.chunked("a/b", endless)));
          assertEquals("no space", error.getMessage());
          assertTrue(api.get(X).isArray());
        }
      }
    }
  }

  @Test
  void truncatedDownloadFails() throws Exception {
    try (TlsTestServer server =
        new TlsTestServer((_, socket) ->
            !TlsTestServer.reply(
                socket, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n"))) {
      for (Endpoint endpoint : bothTransports(server)) {
        try (FileDownloadResponse response = new ApiClient(endpoint).downloadWithoutTimeout(X)) {
          assertEquals(2, response.body().readNBytes(2).length);
          assertThrows(IOException.class, () -> response.body().read());
        }
      }
    }
  }

  @Test
  void changeSkipsManagersThatAreDownOrUnusable() throws Exception {
    try (TlsTestServer down = TlsTestServer.answering(_ -> OK);
        TlsTestServer worker = TlsTestServer.answering(_ -> NO_MANAGER);
        TlsTestServer good = TlsTestServer.answering(_ -> OK);
        ApiClient api = failover(down, worker, good)) {
      down.stop();
      api.post(X, null);
      api.post(X, null);
      assertFalse(worker.requests.contains("POST /x"));
      assertEquals(2, Collections.frequency(good.requests, "POST /x"));
      assertEquals(1, good.connections.size());
    }
  }

  @Test
  void pollingContinuesOnAnotherManagerAfterADemotionAndAfterACrash() throws Exception {
    AtomicBoolean demoted = new AtomicBoolean();
    try (TlsTestServer first =
            TlsTestServer.answering(_ -> demoted.get() ? NO_MANAGER : FakeDaemon.ok("1"));
        TlsTestServer second = TlsTestServer.answering(_ -> FakeDaemon.ok("2"));
        TlsTestServer third = TlsTestServer.answering(_ -> FakeDaemon.ok("3"));
        ApiClient api = failover(first, second, third)) {
      assertEquals(1, api.get(X).asInt());
      demoted.set(true);
      assertEquals(2, api.get(X).asInt());
      second.stop();
      assertEquals(3, api.get(X).asInt());
      third.stop();
      assertEquals(503, assertThrows(DaemonErrorException.class, () -> api.get(X)).status());
      first.stop();
      assertEquals(
          3,
          assertThrows(DaemonUnreachableException.class, () -> api.get(X))
              .toString()
              .lines()
              .count());
    }
  }

  @Test
  void changeThatMayHaveArrivedIsNeverRepeated() throws Exception {
    for (String outcome : List.of("", NO_MANAGER)) {
      try (TlsTestServer first =
              TlsTestServer.answering(request -> request.startsWith("POST") ? outcome : OK);
          TlsTestServer second = TlsTestServer.answering(_ -> OK);
          ApiClient api = failover(first, second)) {
        assertFalse(
            assertThrows(IOException.class, () -> api.post(X, null))
                instanceof DaemonUnreachableException);
        assertEquals(1, Collections.frequency(first.requests, "POST /x"));
        assertEquals(List.of(), second.requests);
      }
    }
  }

  @Test
  void changeIsNotSentOnAnIdleConnectionThatHasDied() throws Exception {
    try (TlsTestServer first = TlsTestServer.answering(_ -> OK);
        TlsTestServer second = TlsTestServer.answering(_ -> OK);
        ApiClient api = failover(first, second)) {
      api.get(X);
      first.stop();
      api.delete(X);
      assertTrue(second.requests.contains("DELETE /x"));
    }
  }
}
