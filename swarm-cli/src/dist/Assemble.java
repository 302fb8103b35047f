import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Builds the distribution around the jars that Maven put into {@code lib}: a minimal Java runtime,
 * the launcher and the AOT caches. Runs on the toolchain's JDK: {@code java Assemble.java <source
 * folder> <distribution> <time of its files> <version> <mode>}.
 *
 * <p>The mode is {@code full}, {@code quick} or {@code arm64=<jmods folder>}. A quick distribution
 * has only the launcher and a link to this JDK: it runs only on the build machine, and starts more
 * slowly without the AOT caches. One from arm64 jmods has no AOT caches either, because only its
 * own runtime can create them.
 */
final class Assemble {
  /**
   * Keeps machine code out of the AOT caches. It would be generated for the build machine's CPU and
   * crash the JVM on a CPU with fewer features, such as one without AVX.
   */
  private static final String PORTABLE_CACHE = "-XX:-AOTAdapterCaching";

  /**
   * JVM options for fast client startup: no performance counters, no AOT cache relocation, JIT
   * compilation only of very hot code, reflection without generated code, and no selector provider
   * lookup on Linux. Each was measured on {@code node ls}; together they halve its time.
   */
  private static final List<String> CLIENT_OPTIONS =
      Stream.of(
              "-XX:+UseSerialGC",
              "-Xmx512m",
              "-XX:TieredStopAtLevel=1",
              "-XX:CompileThresholdScaling=8",
              "-XX:-UsePerfData",
              "-XX:+UnlockDiagnosticVMOptions",
              "-XX:ArchiveRelocationMode=0",
              PORTABLE_CACHE,
              "--enable-native-access=ALL-UNNAMED", // for JLine
              "-Djdk.reflect.useNativeAccessorOnly=true",
              System.getProperty("os.name").equals("Linux")
                  ? "-Djava.nio.channels.spi.SelectorProvider=sun.nio.ch.EPollSelectorProvider"
                  : "")
          .filter(option -> !option.isEmpty())
          .toList();

  /**
   * The daemon's JVM options, for every cluster size. Compact object headers stay off, because they
   * align each class in the AOT cache to 1 KB, which costs an idle daemon more than they save.
   * Transparent huge pages stay off, because they add 20 MB to an idle manager.
   */
  private static final List<String> DAEMON_OPTIONS =
      List.of(
          // The serial collector lets garbage fill the maximum heap, and its full collections of a
          // large cluster's state outlast the election timeout.
          "-XX:+UseG1GC",
          "-XX:MaxGCPauseMillis=100",
          "-Xms24m",
          "-XX:G1HeapRegionSize=1m",
          // Keeps the heap at about 1.4 times the live data. By default, G1 doubles the heap
          // whenever pauses take 1% of the time.
          "-XX:+UnlockExperimentalVMOptions",
          "-XX:G1ExpandByPercentOfAvailable=0",
          "-XX:G1MaxNewSizePercent=30",
          "-XX:MinHeapFreeRatio=25",
          "-XX:MaxHeapFreeRatio=32",
          // The adaptive threshold would start one marking cycle after another in so small a heap.
          "-XX:-G1UseAdaptiveIHOP",
          "-XX:InitiatingHeapOccupancyPercent=80",
          // Returns the heap of a past burst to the system after five idle minutes.
          "-XX:G1PeriodicGCInterval=300000",
          // C2 and its profiling use more CPU than they save in a burst of a few minutes. They also
          // slow the first API calls and add 10 MB to an idle daemon.
          "-XX:TieredStopAtLevel=1",
          // Compiles code that runs once per request after about 60 requests instead of 250. That
          // costs 7 MB, and lowers the latency of writes and the CPU time of a burst.
          "-XX:CompileThresholdScaling=0.25",
          // Otherwise loaded classes and compiled code trigger collections.
          "-XX:MetaspaceSize=128m",
          "-XX:ReservedCodeCacheSize=240m",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:ArchiveRelocationMode=0",
          PORTABLE_CACHE,
          // Method profiles in the AOT cache only help C2.
          "-XX:-AOTRecordTraining",
          "-XX:-AOTReplayTraining",
          "-XX:TrimNativeHeapInterval=10000",
          // Otherwise three of the JVM's threads wake an idle daemon ten times a second.
          "-XX:-G1UseConcRefinement",
          "-XX:AsyncDeflationInterval=60000",
          "-XX:ServiceThreadCleanupInterval=60000",
          // Memory-mapped counters would make each GC wait for a busy disk.
          "-XX:+PerfDisableSharedMem",
          // Saves memory: Netty's pools grow by 512 KB, not 4 MB, and it starts no flight recorder.
          "-Dio.netty.allocator.maxOrder=6",
          "-Dio.netty.jfr.enabled=false",
          // The default is two arenas of each kind per core. The event loops have their own caches.
          "-Dio.netty.allocator.numDirectArenas=1",
          "-Dio.netty.allocator.numHeapArenas=1",
          // Leak detection records a stack trace for one buffer in 128.
          "-Dio.netty.leakDetection.level=disabled",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow");

  private static final String ARM64_MODE = "arm64=";
  private static final int SECONDS_MAX = 120;
  private static final String ENGINE = "engine.sock";

  /** A request loads most of its classes on the first call, and a few more on later calls. */
  private static final int TRAINING_CALLS = 20;

  private Assemble() {}

  public static void main(String[] arguments) throws Exception {
    Path source = Path.of(arguments[0]);
    Path home = Path.of(arguments[1]);
    if (arguments[4].equals("quick")) {
      Files.deleteIfExists(home.resolve("runtime"));
      Files.createSymbolicLink(home.resolve("runtime"), Path.of(System.getProperty("java.home")));
      launcher(source.resolve("swarm"), home);
      return;
    }
    Instant time = Instant.parse(arguments[2]);
    boolean cross = arguments[4].startsWith(ARM64_MODE);
    RuntimeImage runtime =
        cross
            ? RuntimeImage.ofArm64(Path.of(arguments[4].substring(ARM64_MODE.length())))
            : RuntimeImage.ofThisJdk();
    try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
      Future<Path> linked =
          beside.submit(() -> {
            runtime.link(home.resolve("runtime"));
            return home;
          });
      NativeLibraries.unpack(home);
      Jars.slim(home.resolve("lib/client"));
      Jars.slim(home.resolve("lib/daemon"));
      linked.get();
    }
    DebianControl.write(source.resolve("deb/control"), home, home.resolveSibling("deb-control"));
    launcher(source.resolve("swarm"), home);
    units(source.resolve("systemd"), home.resolve("systemd"));
    Files.copy(
        source.resolve("needrestart.conf"),
        home.resolve("needrestart.conf"),
        StandardCopyOption.REPLACE_EXISTING);
    Documents.write(classPath(home, home.toString(), "client"), home.resolve("share"));
    Documents.changelog(
        source.resolve("deb/changelog"), arguments[3], time, home.resolve("share/doc/swarm"));
    Notices.write(source.resolve("licenses"), home);
    // An AOT cache requires unchanged file times, and packaging sets all files to this time.
    setTimes(home, time);
    if (!cross) {
      createAotCaches(home);
    }
  }

  private static void createAotCaches(Path home) throws Exception {
    // The daemon's training leaves a core idle most of the time.
    try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
      Future<Path> read = beside.submit(() -> train(home, "read"));
      Future<Path> change = beside.submit(() -> train(home, "change"));
      Future<Path> project = beside.submit(() -> train(home, "project"));
      trainDaemon(home);
      read.get();
      project.get();
      change.get();
    }
  }

  private static void setTimes(Path folder, Instant time) throws IOException {
    try (Stream<Path> paths = Files.walk(folder)) {
      for (Path path : paths.filter(Files::isRegularFile).toList()) {
        Files.setLastModifiedTime(path, FileTime.from(time));
      }
    }
  }

  static void delete(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> paths = Files.walk(folder)) {
        for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }

  private static void launcher(Path template, Path home) throws IOException {
    Path launcher = home.resolve("bin/swarm");
    Files.createDirectories(launcher.getParent());
    String text =
        Files.readString(template)
            .replace("@CLIENT_OPTIONS@", String.join(" ", CLIENT_OPTIONS))
            .replace("@CLIENT_CLASS_PATH@", classPath(home, "$home", "client"))
            .replace("@DAEMON_OPTIONS@", String.join(" ", DAEMON_OPTIONS))
            .replace("@DAEMON_CLASS_PATH@", classPath(home, "$home", "daemon"));
    Files.writeString(launcher, text);
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** Copies the systemd units, for installations without a package. */
  private static void units(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    for (String unit : List.of("swarm.service", "swarm.socket")) {
      Files.copy(from.resolve(unit), to.resolve(unit), StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /**
   * Returns the class path of the client or daemon: Swarm's jars first, then sorted by name. An AOT
   * cache requires an identical class path, and directory order can differ between copies.
   *
   * @param shown the text that stands for {@code home} in the class path
   */
  private static String classPath(Path home, String shown, String half) throws IOException {
    try (Stream<Path> jars = Files.list(home.resolve("lib").resolve(half))) {
      List<String> names =
          jars.map(jar -> jar.getFileName().toString())
              .filter(name -> name.endsWith(".jar"))
              .sorted(
                  Comparator.comparing((String name) -> !name.startsWith("swarm"))
                      .thenComparing(name -> name))
              .toList();
      return String.join(
          ":", names.stream().map(name -> shown + "/lib/" + half + "/" + name).toList());
    }
  }

  /** Creates one of the client's AOT caches by running its commands against a stub daemon. */
  private static Path train(Path home, String commands) throws Exception {
    Path cache = home.resolve("lib/client-" + commands + ".aot");
    Files.deleteIfExists(cache);
    // The daemon's training runs the client meanwhile, which must not load a partial cache.
    Path partial = home.resolve("lib/client-" + commands + ".partial");
    Path folder = Files.createTempDirectory("swarm-train");
    Path socket = folder.resolve("swarm.sock");
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      Thread.ofVirtual().start(() -> serve(server));
      List<String> command = new ArrayList<>();
      command.add(home.resolve("runtime/bin/java").toString());
      command.addAll(CLIENT_OPTIONS);
      command.addAll(
          List.of(
              "-XX:AOTCacheOutput=" + partial,
              "-cp",
              classPath(home, home.toString(), "client"),
              "dev.swarm.cli.Training",
              "unix://" + socket,
              commands));
      ProcessBuilder builder =
          new ProcessBuilder(command)
              .redirectOutput(folder.resolve("out").toFile())
              .redirectErrorStream(true);
      if (commands.equals("project")) {
        command.add(ProjectStubs.prepare(home, folder, socket, builder));
      }
      Process process = builder.start();
      int code = process.waitFor();
      if (code != 0 || !Files.exists(partial)) {
        throw new IllegalStateException(
            "training the client failed with "
                + code
                + ":\n"
                + Files.readString(folder.resolve("out")));
      }
      return Files.move(partial, cache, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      delete(folder);
    }
  }

  /**
   * Creates the daemon's AOT cache, which halves its startup time. The training daemon initializes
   * a swarm, runs a process and containers, admits a manager and leaves. If that fails, the build
   * continues. The cache holds linked classes, the JVM's default; without linking, init takes twice
   * as long.
   */
  private static void trainDaemon(Path home) throws Exception {
    Path cache = home.resolve("lib/daemon.aot");
    Files.deleteIfExists(cache);
    Path folder = Files.createTempDirectory("swarm-train");
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    try (ServerSocketChannel engine = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      engine.bind(UnixDomainSocketAddress.of(folder.resolve(ENGINE)));
      Thread.ofVirtual().start(() -> serve(engine));
      trainDaemon(home, folder, cache);
    } finally {
      delete(folder);
    }
  }

  private static void trainDaemon(Path home, Path folder, Path cache) throws Exception {
    Process daemon = daemon(home, folder, "first", "-XX:AOTCacheOutput=" + cache);
    try {
      Path socket = socket(daemon, folder, "first");
      String address = "127.0.0.1:" + freePort();
      client(home, socket, "init", "--advertise-addr", address, "--listen-addr", address);
      client(home, socket, "join-token", "-q", "worker");
      client(
          home,
          socket,
          "service",
          "create",
          "-q",
          "--name",
          "training",
          "--runtime",
          "process",
          "--update-monitor",
          "1s",
          "sleep",
          "1000");
      client(home, socket, "node", "ls");
      client(home, socket, "service", "ls");
      client(home, socket, "service", "ps", "training");
      client(home, socket, "service", "scale", "-d", "training=0");
      client(home, socket, "service", "rm", "training");
      trainContainers(home, socket);
      Path stack = folder.resolve("stack.yml");
      Files.writeString(
          stack,
          "services: {a: {runtime: process, command: date, scale: 0}, b: {image: b, scale: 0}}");
      client(home, socket, "stack", "deploy", "--resolve-image=never", "-c", "" + stack, "app");
      client(home, socket, "stack", "deploy", "--resolve-image=never", "-c", "" + stack, "app");
      client(home, socket, "stack", "rm", "app");
      calls(home, socket);
      trainManagers(home, folder, socket, address);
    } catch (IOException e) {
      System.out.println("Daemons will start slower: " + e.getMessage());
    } finally {
      stop(daemon);
    }
  }

  /** Starts and removes containers on the stub engine. */
  private static void trainContainers(Path home, Path socket) throws Exception {
    client(home, socket, "network", "create", "--driver=bridge", "--scope=swarm", "local");
    client(
        home,
        socket,
        "service",
        "create",
        "-q",
        "--name=containers",
        "--replicas=2",
        "--network=local",
        "--env=A=B",
        "--no-resolve-image",
        "--update-monitor=1s",
        "web:1");
    client(home, socket, "service", "rm", "containers");
  }

  /** Only a graceful stop writes the AOT cache, and deletes the daemon's sockets in /run. */
  private static void stop(Process daemon) throws InterruptedException {
    daemon.destroy();
    if (!daemon.waitFor(SECONDS_MAX, TimeUnit.SECONDS)) {
      daemon.destroyForcibly().waitFor();
    }
  }

  /** Sends common API requests, so that their classes are in the AOT cache. */
  private static void calls(Path home, Path socket) throws Exception {
    List<String> command =
        List.of(
            home.resolve("runtime/bin/java").toString(),
            "-cp",
            classPath(home, home.toString(), "client"),
            "dev.swarm.cli.TrainingCalls",
            "unix://" + socket,
            Integer.toString(TRAINING_CALLS));
    run(command, socket);
  }

  /** Admits a second manager, then joins that daemon's new swarm as a manager. */
  private static void trainManagers(Path home, Path folder, Path socket, String address)
      throws Exception {
    Process other = daemon(home, folder, "second", "-Dswarm.home=" + home);
    try {
      Path second = socket(other, folder, "second");
      String own = "127.0.0.1:" + freePort();
      join(home, second, own, socket, address);
      client(home, second, "leave", "--force");
      client(home, socket, "leave", "--force");
      client(home, second, "init", "--advertise-addr", own, "--listen-addr", own);
      join(home, socket, address, second, own);
      client(home, socket, "leave", "--force");
    } finally {
      stop(other);
    }
  }

  /** Joins a daemon to another daemon's swarm as a manager. */
  private static void join(Path home, Path socket, String own, Path other, String address)
      throws Exception {
    client(home, other, "join-token", "-q", "manager");
    String token = Files.readString(other.resolveSibling("client.log")).strip();
    client(
        home,
        socket,
        "join",
        "--token",
        token,
        "--advertise-addr",
        own,
        "--listen-addr",
        own,
        address);
    client(home, socket, "node", "ls");
  }

  private static Path socket(Process daemon, Path folder, String name) throws InterruptedException {
    Path socket = folder.resolve(name + ".sock");
    for (int poll = 0; poll < 600 && daemon.isAlive() && !Files.exists(socket); poll++) {
      Thread.sleep(100);
    }
    return socket;
  }

  /** Starts a daemon with the launcher's JVM options plus one more. */
  private static Process daemon(Path home, Path folder, String name, String word)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(home.resolve("runtime/bin/java").toString());
    command.addAll(DAEMON_OPTIONS);
    command.addAll(
        List.of(
            word,
            "-Djava.library.path=" + NativeLibraries.folder(home),
            "-Dcom.amazon.corretto.crypto.provider.useExternalLib=true",
            "-cp",
            classPath(home, home.toString(), "daemon"),
            "dev.swarm.cli.Main",
            "daemon",
            "--data-dir",
            folder.resolve(name).toString(),
            "--host",
            "unix://" + folder.resolve(name + ".sock"),
            "--engine",
            "unix://" + folder.resolve(ENGINE),
            "--runtime",
            "process"));
    if (System.getProperty("user.name").equals("root")) {
      command.addAll(List.of("--process-user", "nobody"));
    }
    return new ProcessBuilder(command)
        .redirectOutput(folder.resolve(name + ".log").toFile())
        .redirectErrorStream(true)
        .start();
  }

  private static void client(Path home, Path socket, String... words) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(home.resolve("bin/swarm").toString());
    command.addAll(List.of(words));
    run(command, socket);
  }

  private static void run(List<String> command, Path socket) throws Exception {
    Path out = socket.resolveSibling("client.log");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectOutput(out.toFile()).redirectErrorStream(true);
    builder.environment().put("SWARM_HOST", "unix://" + socket);
    Process process = builder.start();
    boolean done = process.waitFor(SECONDS_MAX, TimeUnit.SECONDS);
    if (!done) {
      process.destroyForcibly();
    }
    if (!done || process.exitValue() != 0) {
      throw new IOException(
          "training stopped at "
              + String.join(" ", command).replaceAll("SWMTKN-\\S+", "TOKEN")
              + ": "
              + Files.readString(out).strip());
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return probe.getLocalPort();
    }
  }

  private static void serve(ServerSocketChannel server) {
    while (server.isOpen()) {
      try {
        SocketChannel channel = server.accept();
        Thread.ofVirtual().start(() -> serveConnection(channel));
      } catch (IOException e) {
        return;
      }
    }
  }

  private static void serveConnection(SocketChannel channel) {
    try (channel) {
      for (String request = head(channel); !request.isEmpty(); request = head(channel)) {
        String path = request.split(" ", 3)[1].replaceAll("^/v1\\.\\d+|\\?.*", "");
        // A push without a config finds no image, so the client exports one.
        boolean lookUp = path.endsWith("/pushes") && request.contains("Content-Length: 0");
        byte[] body = (lookUp ? "{}" : StubAnswers.to(path)).getBytes(StandardCharsets.UTF_8);
        String head =
            "HTTP/1.1 "
                + (body.length == 0 ? "404 Not Found" : "200 OK")
                + "\r\nContent-Type: application/json\r\nContent-Length: "
                + body.length
                + "\r\n\r\n";
        channel.write(ByteBuffer.wrap(head.getBytes(StandardCharsets.US_ASCII)));
        channel.write(ByteBuffer.wrap(body));
      }
    } catch (IOException e) {
      System.err.println("training: " + e);
    }
  }

  /**
   * Reads a request's head and discards its body. Returns an empty string at the end of the stream.
   */
  private static String head(SocketChannel channel) throws IOException {
    ByteArrayOutputStream head = new ByteArrayOutputStream();
    ByteBuffer one = ByteBuffer.allocate(1);
    while (channel.read(one.clear()) > 0) {
      head.write(one.get(0));
      String text = head.toString(StandardCharsets.US_ASCII);
      if (text.endsWith("\r\n\r\n")) {
        int at = text.indexOf("Content-Length: ");
        if (at > 0) {
          int length = Integer.parseInt(text.substring(at + 16, text.indexOf('\r', at)));
          ByteBuffer body = ByteBuffer.allocate(length);
          while (body.hasRemaining() && channel.read(body) > 0) {}
        } else if (text.contains("chunked")) {
          head(channel); // a chunked body also ends with an empty line
        }
        return text;
      }
    }
    return "";
  }
}
