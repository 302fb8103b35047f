package dev.swarm.cli;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A build tool that runs common client commands, so that the JVM can record the client's
 * ahead-of-time (AOT) cache. Its arguments are a daemon's address, and {@code read}, {@code
 * change}, or {@code project} with the same daemon's TLS address.
 */
final class Training {
  private static final List<List<String>> READS =
      List.of(
          List.of("node", "ls"),
          List.of("node", "ls", "--format", "{{.ID}} {{json .}}", "--filter", "role=manager"),
          List.of("node", "inspect", "self"),
          List.of("node", "inspect", "--pretty", "n1"),
          List.of("node", "ps"),
          List.of("service", "ls"),
          List.of("service", "ps", "web"),
          List.of("service", "inspect", "web"),
          List.of("service", "inspect", "--pretty", "web"),
          List.of("service", "runs", "web"),
          List.of("task", "ls"),
          List.of("task", "inspect", "t1"),
          List.of("secret", "ls"),
          List.of("config", "inspect", "c1"),
          List.of("network", "ls"),
          List.of("network", "inspect", "c1"),
          List.of("volume", "ls"),
          List.of("volume", "inspect", "data"),
          List.of("image", "ls"),
          List.of("stack", "ls"),
          List.of("stack", "ps", "app"),
          List.of("stack", "services", "app"),
          List.of("stack", "history", "app"),
          List.of("compose", "-f", "-", "ps"),
          List.of("join-token", "ls"),
          List.of("user", "ls"),
          List.of("alert", "ls"),
          List.of("backup", "ls"),
          List.of("proxy", "ls"),
          List.of("context", "ls"),
          List.of("info"),
          List.of("health"),
          List.of("events"),
          List.of("stats"),
          List.of("version"),
          List.of("system", "dial-stdio"),
          List.of("--help"));

  private static final List<List<String>> CHANGES =
      List.of(
          List.of("init", "--advertise-addr", "10.0.0.1"),
          List.of("join", "--token", "t", "10.0.0.1:2377"),
          List.of("join-token", "worker"),
          List.of("ca"),
          List.of("node", "update", "--availability", "drain", "n1"),
          List.of(
              "service",
              "create",
              "--name",
              "web",
              "--replicas",
              "1",
              "--publish",
              "80:80",
              "--env",
              "A=b",
              "--limit-memory",
              "64m",
              "--update-delay",
              "1s",
              "nginx"),
          List.of("service", "update", "--replicas", "2", "--env-add", "C=d", "web"),
          List.of("service", "scale", "-d", "web=2"),
          List.of("service", "rm", "none"),
          List.of("stack", "plan", "-c", "-", "app"),
          List.of("stack", "deploy", "-c", "-", "app"),
          List.of("service", "create", "--help"),
          List.of("leave", "--force"));

  private static final String STACK =
"""
services:
  web:
    image: nginx
    ports: ["80:80"]
    environment: {A: "${B:-b}"}
    volumes: ["data:/data"]
    secrets: [key]
    healthcheck: {test: "true", interval: 1s}
    deploy: {replicas: 1, update_config: {delay: 1s}, resources: {limits: {memory: 64m}}}
volumes: {data: {}}
secrets: {key: {content: k}}
""";

  private Training() {}

  public static void main(String[] arguments) throws Exception {
    if (arguments[1].equals("project")) {
      project(arguments[0], arguments[2]);
      return;
    }
    for (List<String> command : arguments[1].equals("read") ? READS : CHANGES) {
      String[] words = new String[command.size() + 2];
      words[0] = "--host";
      words[1] = arguments[0];
      for (int i = 0; i < command.size(); i++) {
        words[i + 2] = command.get(i);
      }
      System.setIn(new ByteArrayInputStream(STACK.getBytes(StandardCharsets.UTF_8)));
      Main.run(words);
    }
  }

  /** A command that ended early would leave most of its classes out of the cache. */
  private static void project(String local, String remote) throws Exception {
    String tls =
        "--tlsverify --tlscacert=cert.pem --tlscert=cert.pem --tlskey=key.pem --host=" + remote;
    String ssh = local.replace("unix://", "ssh://manager");
    // The directory for ssh's control sockets must not outlive the training.
    System.setProperty("java.io.tmpdir", System.getProperty("user.dir"));
    require("--host", local, "compose", "up", "--build", "--wait");
    require("--host", ssh, "compose", "up", "--wait");
    require((tls + " compose up --wait").split(" "));
    require((tls + " image push web").split(" "));
  }

  private static void require(String... words) throws Exception {
    if (Main.run(words) != 0) {
      throw new IllegalStateException("a command failed: " + String.join(" ", words));
    }
  }
}
