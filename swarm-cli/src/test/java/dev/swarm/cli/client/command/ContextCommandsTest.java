package dev.swarm.cli.client.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.connection.TlsTestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code swarm context}, and the flags and variables that select a daemon. */
class ContextCommandsTest {
  private static final String[] LS = {"secret", "ls", "-q"};

  @TempDir Path home;
  private final Map<String, String> environment = new HashMap<>();
  private TlsTestServer first;
  private TlsTestServer second;
  private String credential;

  private static String secrets(String id) {
    return FakeDaemon.ok("[{'ID':'" + id + "','Spec':{'Name':'s'}}]");
  }

  @BeforeEach
  void startManagers() throws Exception {
    first = TlsTestServer.answering(_ -> secrets("first"));
    second = TlsTestServer.answering(_ -> secrets("second"));
    credential =
        Files.writeString(home.resolve("ci.pem"), TlsTestServer.credential(first, second))
            .toString();
    environment.put("HOME", home.toString());
  }

  @AfterEach
  void stopManagers() throws IOException {
    first.close();
    second.close();
  }

  private Outcome run(String... words) throws IOException {
    return new CommandRunner(home, _ -> secrets("local")).withEnvironment(environment).run(words);
  }

  /** Returns which daemon answers, or the error. */
  private String reached(String... flags) throws IOException {
    Outcome outcome = run(Stream.concat(Stream.of(flags), Stream.of(LS)).toArray(String[]::new));
    return (outcome.out() + outcome.err()).strip();
  }

  private static String url(TlsTestServer server) {
    return "tcp://" + server.address();
  }

  private String file(String pem) throws IOException {
    return Files.writeString(home.resolve(pem + ".pem"), TlsTestServer.pem(pem)).toString();
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  @Test
  void importedCredentialIsPrivateAndServesAsDockersCertPath() throws IOException {
    Path directory = home.resolve(".config/swarm/contexts/prod");
    assertContains(
        "DOCKER_CERT_PATH=" + directory, run("context", "import", "prod", credential).err());
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("key.pem"))));
    assertEquals(
        "default *\nprod ci\n",
        run("context", "ls", "--format", "{{.Name}} {{.Current}}{{.User}}").out());
    environment.putAll(Map.of("DOCKER_CERT_PATH", directory.toString(), "DOCKER_TLS_VERIFY", "1"));
    assertEquals("second", reached("-H", url(second)));
    assertEquals("local", reached());
  }

  @Test
  void dockersTlsVariablesAreIgnoredOnlyForALoopbackDaemonWithoutTls() throws IOException {
    HttpServer plain =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    plain.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("[{\"ID\":\"plain\"}]".getBytes(UTF_8));
          }
        });
    plain.start();
    try {
      int port = plain.getAddress().getPort();
      String host = "tcp://127.0.0.1:" + port;
      environment.putAll(Map.of("SWARM_HOST", host, "DOCKER_TLS_VERIFY", "1"));
      assertEquals("plain", reached());
      assertContains("ca.pem: no such file", reached("--tlsverify"));
      environment.put("DOCKER_HOST", host);
      assertContains("ca.pem: no such file", reached());

      run("context", "import", "prod", credential);
      environment.put("DOCKER_CERT_PATH", home.resolve(".config/swarm/contexts/prod").toString());
      environment.put("DOCKER_HOST", url(first));
      assertEquals("plain", reached());
      assertEquals("plain", reached("-H", "tcp://localhost:" + port));
      assertEquals("second", reached("-H", url(second)));
    } finally {
      plain.stop(0);
    }
  }

  /** The CA file is missing, so the client fails before it resolves the name. */
  @Test
  void anotherMachineKeepsTlsAndTheErrorNamesTheVariable() throws IOException {
    environment.putAll(Map.of("DOCKER_HOST", url(first), "DOCKER_TLS_VERIFY", "1"));
    String error = reached("-H", "tcp://manager.invalid:2375");
    assertContains("ca.pem: no such file", error);
    assertContains("has no TLS, unset DOCKER_TLS_VERIFY", error);
  }

  @Test
  void flagsOverrideVariablesWhichOverrideTheCurrentContext() throws IOException {
    run("context", "import", "one", credential);
    run("context", "import", "two", credential, "--host", url(second));
    assertEquals("local", reached());
    run("context", "use", "one");
    assertEquals("first", reached());
    assertEquals("local", reached("--context", "default"));
    environment.put("SWARM_CONTEXT", "two");
    assertEquals("second", reached());
    environment.put("SWARM_HOST", "unix://" + home.resolve("swarm.sock"));
    assertEquals("local", reached());
    assertEquals("first", reached("-c", "one"));
    assertEquals("second", reached("--context=one", "-H", url(second)));
  }

  @Test
  void credentialFileWorksWithoutStoredStateAndNeverOnASocket() throws IOException {
    environment.clear();
    assertEquals("first", reached("--credential", credential));
    assertEquals(
        "second",
        reached("--credential", credential, "-H", "tcp://localhost:" + second.address().port()));
    environment.put("SWARM_CREDENTIAL", credential);
    first.stop();
    assertEquals("second", reached());
    environment.put("SWARM_HOST", "unix://" + home.resolve("swarm.sock"));
    assertContains("cannot use a certificate with unix://", reached());
  }

  @Test
  void commandsForOneNodeRejectSeveralManagers() throws IOException {
    assertContains("acts on one node", run("--credential", credential, "leave", "--force").err());
    assertContains(
        "name the node", run("--credential", credential, "node", "inspect", "self").err());
    assertEquals(List.of(), first.requests);
    assertContains(
        "absolute path",
        run("--credential", credential, "-H", url(first), "adopt", "--check", "--from", "swarm")
            .err());
  }

  @Test
  void keysAreReadInEveryFormThatDockerAccepts() throws IOException {
    for (String key : List.of("ec-sec1", "ec-pkcs8", "rsa-pkcs1", "rsa-pkcs8")) {
      String cert = file(key.replaceFirst("-.*", "-cert"));
      assertEquals(
          "first",
          reached(
              "-H",
              url(first),
              "--tlsverify",
              "--tlscacert",
              file("ca"),
              "--tlscert",
              cert,
              "--tlskey",
              file(key)));
    }
    run(
        "context",
        "create",
        "c",
        "-H",
        url(second),
        "--tlscacert",
        file("ca"),
        "--tlscert",
        file("rsa-cert"),
        "--tlskey",
        file("rsa-pkcs1"));
    assertEquals("second", reached("-c", "c"));
  }

  @Test
  void onlyTlsverifyChecksTheCaAndTheHostName() throws IOException {
    Path docker = Files.createDirectory(home.resolve(".docker"));
    Files.writeString(docker.resolve("cert.pem"), TlsTestServer.pem("ec-cert"));
    Files.writeString(docker.resolve("key.pem"), TlsTestServer.pem("ec-sec1"));
    String otherName = "tcp://localhost:" + first.address().port();
    assertEquals("first", reached("-H", otherName, "--tls"));
    assertEquals("first", reached("-H", otherName, "--tlsverify=false"));
    assertContains("ca.pem: no such file", reached("-H", url(first), "--tlsverify"));
    assertContains(
        "not signed by the trusted CA",
        reached("-H", url(first), "--tlsverify", "--tlscacert", file("rsa-cert")));
    assertContains(
        "matching localhost", reached("-H", otherName, "--tlsverify", "--tlscacert", file("ca")));
  }

  @Test
  void unusableTlsSettingsAreExplained() throws IOException {
    assertContains("--tlsverify requires a tcp:// host", reached("--tlsverify"));
    assertContains("requires --tlsverify or --tls", reached("-H", url(first), "--tlskey", "k"));
    assertContains("cannot be combined", reached("--credential", credential, "--tls"));
    assertContains("give both", reached("-H", url(first), "--tls", "--tlscert", file("ec-cert")));
    assertContains(
        "does not belong to the certificate",
        reached(
            "-H", url(first), "--tls", "--tlscert", file("ec-cert"), "--tlskey", file("server")));
    assertContains("Cannot connect", reached("-H", url(first), "--tls"));
  }

  @Test
  void rejectedContextsChangeNothing() throws IOException {
    for (String name : List.of("../x", "a/b", ".", "..", "default", "a".repeat(65))) {
      assertEquals(1, run("context", "import", name, credential).code(), name);
      assertEquals(1, run("context", "rm", name).code(), name);
    }
    assertEquals(125, run("context", "create", "c").code());
    assertEquals(125, run("context", "create", "c", "-H", "http://x").code());
    assertContains("not a credential file", run("context", "import", "c", file("ca")).err());
    assertContains("does not exist", run("context", "use", "c").err());
    assertFalse(Files.exists(home.resolve(".config")));
  }

  @Test
  void replacingAContextOrRemovingTheCurrentOneRequiresForce() throws IOException {
    run("context", "import", "c", credential);
    run("context", "use", "c");
    assertContains("--force", run("context", "import", "c", credential, "-H", url(second)).err());
    assertContains("--force", run("context", "rm", "c").err());
    assertEquals("first", reached());
    run("context", "import", "-f", "c", credential, "-H", url(second));
    assertEquals("second", reached());
    Files.delete(home.resolve(".config/swarm/contexts/c/ca.pem"));
    assertContains("ca.pem: no such file", reached());
    assertEquals(0, run("context", "rm", "-f", "c").code());
    assertEquals("local", reached());
  }

  @Test
  void unusableHomeDirectoryOnlyAffectsContexts() throws IOException {
    environment.put("HOME", "/a\0b");
    assertEquals("local", reached());
    assertContains("set HOME", run("context", "import", "c", credential).err());
  }
}
