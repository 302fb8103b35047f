package com.example.billing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A copy of the application in its own JVM. */
final class Copy {
  enum Signal {
    TERM,
    KILL,
    STOP,
    CONT
  }

  enum Disk {
    KEPT,
    EMPTY
  }

  /** A probe's response. The status is 0 if the copy did not respond. */
  record Response(int status, String text) {}

  private final String name;
  private final int port;
  private final Path directory;
  private final ProcessBuilder launcher =
      new ProcessBuilder(
          Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "--limit-modules=" + modulesOfThisJvm(),
          "-Xmx256m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote", // shortens the many starts
          BillingApplication.class.getName());
  private int disks;
  private Build build;
  private Process process;
  private boolean destroyed;

  Copy(String name, int port, Path directory, Map<String, String> settings) {
    this.name = name;
    this.port = port;
    this.directory = directory;
    launcher.environment().putAll(settings);
    launcher.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    launcher.environment().put("LISTEN_ADDRESS", "127.0.0.1");
    launcher.environment().put("PORT", Integer.toString(port));
    launcher.redirectErrorStream(true);
  }

  /** If the test runs with only a JRE's modules, so do the copies. */
  private static String modulesOfThisJvm() {
    return ModuleLayer.boot().modules().stream()
        .map(Module::getName)
        .collect(Collectors.joining(","));
  }

  synchronized void start(Build next, Disk disk) throws IOException {
    assertFalse(destroyed, "the test was aborted");
    build = next;
    if (disk == Disk.EMPTY) {
      disks++;
    }
    launcher.environment().put("BUILD", build.name());
    launcher.environment().put("HOSTNAME", hostname());
    launcher.environment().put("DATA_DIR", directory.resolve(hostname()).toString());
    process = launcher.start();

    String prefix = hostname() + " " + build + " | ";
    var log = process.inputReader().lines();
    Thread.ofPlatform()
        .daemon()
        .start(() -> log.forEach(line -> System.out.println(prefix + line)));
  }

  /** Like a new container, a copy with a new disk has a new name. */
  String hostname() {
    return name + "-" + disks;
  }

  Build build() {
    return build;
  }

  void signal(Signal signal) throws IOException, InterruptedException {
    String command = "kill -" + signal + " " + process.pid();
    assertEquals(0, new ProcessBuilder("sh", "-c", command).start().waitFor(), command);
  }

  void awaitExit() throws InterruptedException {
    assertTrue(process.waitFor(1, TimeUnit.MINUTES), hostname() + " did not exit");
  }

  Response probe(String path) {
    try {
      URI uri = URI.create("http://127.0.0.1:" + (port + 2) + path);
      var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      connection.setReadTimeout(20_000);
      int status = connection.getResponseCode();
      try (InputStream body =
          status == 200 ? connection.getInputStream() : connection.getErrorStream()) {
        return new Response(status, new String(body.readAllBytes(), UTF_8));
      }
    } catch (IOException e) {
      return new Response(0, e.toString());
    }
  }

  synchronized void destroy() {
    destroyed = true;
    if (process != null) {
      process.toHandle().destroyForcibly();
      process.onExit().join();
    }
  }
}
