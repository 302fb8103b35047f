package dev.swarm.cli.e2e.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A host that runs Pebble, an ACME server for tests, and the DNS server that it asks. */
public record TestCa(Host host, Process pebble) {
  /** Every name leads to {@code target}. */
  public static TestCa start(TestEnvironment lab, Host target) throws IOException {
    Host host = lab.host("ca");
    Path key = host.disk().resolve("server.key");
    Path certificate = host.disk().resolve("server.pem");
    selfSign(host, "IP:" + host.address(), certificate, key);
    Path config =
        Files.writeString(
            host.disk().resolve("pebble.json"),
            """
            {"pebble": {"listenAddress": ":14000", "managementListenAddress": ":15000",
              "certificate": "%s", "privateKey": "%s", "httpPort": 80, "tlsPort": 443}}
            """
                .formatted(certificate, key));
    var _ =
        host.start(
            List.of(
                "pebble-challtestsrv",
                "-http01=",
                "-https01=",
                "-tlsalpn01=",
                "-defaultIPv6=",
                "-defaultIPv4=" + target.address()),
            Map.of(),
            host.log("dns"));
    TestCa ca =
        new TestCa(
            host,
            host.start(
                List.of("pebble", "-config", config.toString(), "-dnsserver", "127.0.0.1:8053"),
                Map.of("PEBBLE_VA_NOSLEEP", "1", "PEBBLE_AUTHZREUSE", "0"),
                host.log("pebble")));
    Poller.await(
        "the CA serves its root",
        SwarmDriver.LIMIT,
        () ->
            host.run(
                        "curl",
                        "-fsS",
                        "--noproxy",
                        "*",
                        "--cacert",
                        certificate.toString(),
                        "-o",
                        ca.root().toString(),
                        "https://" + host.address() + ":15000/roots/0")
                    .code()
                == 0);
    return ca;
  }

  public static void selfSign(Host host, String name, Path certificate, Path key) {
    host.run(
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-days",
            "30",
            "-subj",
            "/CN=test",
            "-addext",
            "subjectAltName=" + name,
            "-keyout",
            key.toString(),
            "-out",
            certificate.toString())
        .ok();
  }

  /** Returns the root of the issued certificates. */
  public Path root() {
    return host.disk().resolve("root.pem");
  }

  public CommandResult enableProxy(Host manager) {
    return manager.swarm(
        "proxy",
        "enable",
        "--email=ops@example.com",
        "--acme-directory=https://" + host.address() + ":14000/dir",
        "--acme-ca=" + host.disk().resolve("server.pem"));
  }

  public void point(String domain, Host target) {
    host.run(
            "curl",
            "-fsS",
            "--noproxy",
            "*",
            "-d",
            "{\"host\":\"%s\",\"addresses\":[\"%s\"]}".formatted(domain, target.address()),
            "http://127.0.0.1:8055/add-a")
        .ok();
  }

  public void freeze() {
    // nsenter stops itself with its child. Signalling it too could postpone that until the thaw.
    pebble.children().forEach(server -> signal("-STOP", server));
  }

  public void thaw() {
    pebble.children().forEach(server -> signal("-CONT", server));
    signal("-CONT", pebble.toHandle());
  }

  private static void signal(String flag, ProcessHandle process) {
    ExternalCommands.run(List.of("kill", flag, Long.toString(process.pid()))).ok();
  }

  /** Requests a URL of the domain from one node, and verifies the chain. */
  public CommandResult get(Host node, String url, String... options) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "curl",
                "-sS",
                "-m",
                "30",
                "--noproxy",
                "*",
                "--cacert",
                root().toString(),
                "--connect-to",
                "::" + node.address() + ":",
                url));
    command.addAll(List.of(options));
    return host.run(command.toArray(String[]::new));
  }
}
