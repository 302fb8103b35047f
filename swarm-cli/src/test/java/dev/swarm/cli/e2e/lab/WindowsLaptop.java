package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.worker.api.SwarmVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * The portable client under Wine, on a JDK for Windows. Its {@code ssh} runs on the laptop of the
 * {@link RentedMachines}. Its {@code docker} only records its arguments, and fails.
 */
public final class WindowsLaptop implements AutoCloseable {
  static final String COMPILER = "x86_64-w64-mingw32-gcc";

  private static final Path JDK =
      Path.of(System.getenv().getOrDefault("WINDOWS_JDK_HOME", "/opt/windows-jdk/Library/lib/jvm"));
  private static final Duration LIMIT = Duration.ofMinutes(8);
  private static final int CLASS_VERSION_OFFSET = 7;
  private static final int CLASS_VERSION_OF_JAVA_24 = 68;

  private final Path directory;
  private final ScenarioLog log;
  private final StandInServer standIns;
  private final List<String> dockerArguments = new CopyOnWriteArrayList<>();
  private final Path client;

  public WindowsLaptop(Path directory, RentedMachines machines, ScenarioLog log)
      throws IOException {
    assumeTrue(
        Boolean.parseBoolean(System.getenv("CI")) || Files.isDirectory(JDK),
        "needs a JDK for Windows in WINDOWS_JDK_HOME");
    this.directory = directory;
    this.log = log;
    client = directory.resolve("swarm-client-" + SwarmVersion.CURRENT);
    standIns = new StandInServer(words -> command(words, machines));
  }

  private List<String> command(List<String> words, RentedMachines machines) {
    if (words.getFirst().equals("ssh")) {
      return machines.laptopCommand(words);
    }
    dockerArguments.addAll(words);
    return List.of("false");
  }

  public void install() throws IOException {
    Path zip =
        RentedMachines.artifact(
            client.getFileName().toString().replace("client-", "client_") + ".zip");
    ExternalCommands.run(
            List.of("busybox", "unzip", "-q", zip.toString(), "-d", directory.toString()))
        .ok();
    if (Files.readString(JDK.resolve("release")).contains("JAVA_VERSION=\"24")) {
      for (String jar : List.of("cli-%s-client", "core-%s", "proto-%s")) {
        markAsJava24(client.resolve("lib/swarm-" + jar.formatted(SwarmVersion.CURRENT) + ".jar"));
      }
    }
    // The JDK's own random generator lists the network interfaces, which crashes under Wine 8.
    String security = Files.readString(JDK.resolve("conf/security/java.security"));
    Files.writeString(
        directory.resolve("java.security"),
        security.replaceAll("(?m)=SunMSCAPI$", "=SUN") + "\nsecurity.provider.1=SunMSCAPI\n");
    Path source = directory.resolve("stand-in.c");
    try (InputStream text = WindowsLaptop.class.getResourceAsStream("stand-in.c")) {
      Files.copy(Objects.requireNonNull(text), source);
    }
    Path ssh = Files.createDirectory(directory.resolve("bin")).resolve("ssh.exe");
    ExternalCommands.run(
            List.of(
                COMPILER,
                "-municode",
                "-Wall",
                "-Wextra",
                "-Werror",
                "-DPORT=" + standIns.port(),
                "-o",
                ssh.toString(),
                source.toString(),
                "-lws2_32"))
        .ok();
    Files.copy(ssh, ssh.resolveSibling("docker.exe"));
    run(List.of("wine", "winecfg", "-v", "win10")).ok();
  }

  /** Lets the client run if no JDK 25 for Windows is available. */
  private static void markAsJava24(Path jar) throws IOException {
    try (FileSystem contents = FileSystems.newFileSystem(jar);
        Stream<Path> entries = Files.walk(contents.getPath("/"))) {
      for (Path entry : entries.filter(each -> each.toString().endsWith(".class")).toList()) {
        byte[] bytes = Files.readAllBytes(entry);
        bytes[CLASS_VERSION_OFFSET] = CLASS_VERSION_OF_JAVA_24;
        Files.write(entry, bytes);
      }
    }
  }

  /** Returns the name by which the client finds a file of the test machine. */
  public static String path(Path file) {
    return "Z:" + file.toAbsolutePath().toString().replace('/', '\\');
  }

  /** Runs {@code swarm.cmd} without a console. The arguments must not contain spaces. */
  public CommandResult swarm(String arguments) {
    return run(List.of("sh", "-c", shellCommand(arguments)));
  }

  /** Starts {@code swarm.cmd} in a console of 30 rows and 100 columns. */
  public Process startInConsole(String arguments) throws IOException {
    String session = "stty rows 30 cols 100; " + shellCommand(arguments);
    ProcessBuilder builder = new ProcessBuilder("script", "-qec", session, "/dev/null");
    builder.environment().putAll(environment());
    return builder.redirectErrorStream(true).start();
  }

  private String shellCommand(String arguments) {
    return "wine cmd /c '%s' '%s'"
        .formatted(path(client.resolve("bin/swarm.cmd")), arguments.replace(" ", "' '"));
  }

  public List<String> dockerArguments() {
    return List.copyOf(dockerArguments);
  }

  private CommandResult run(List<String> command) {
    CommandResult result = ExternalCommands.run(command, environment(), LIMIT);
    log.ran(result);
    return result;
  }

  private Map<String, String> environment() {
    return Map.of(
        "WINEPREFIX",
        directory.resolve("wine").toString(),
        "WINEDEBUG",
        "-all",
        // Wine would otherwise offer to download .NET and a browser engine, and add menu entries.
        "WINEDLLOVERRIDES",
        "mscoree,mshtml,winemenubuilder.exe=",
        "WINEPATH",
        path(directory.resolve("bin")),
        "HOME",
        directory.toString(),
        // Wine lacks calls: the JVM warns of one on standard output, and needs one for IPv6.
        "JAVA_TOOL_OPTIONS",
        "-XX:-PrintWarnings -Djava.net.preferIPv4Stack=true -Djava.security.properties="
            + path(directory.resolve("java.security")),
        "LC_ALL",
        "C.UTF-8",
        "JAVA_HOME",
        path(JDK));
  }

  @Override
  public void close() throws IOException {
    standIns.close();
    run(List.of("sh", "-c", "wineserver -k; wineserver -w"));
  }
}
