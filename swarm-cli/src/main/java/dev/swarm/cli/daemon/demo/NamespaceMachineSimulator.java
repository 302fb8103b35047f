package dev.swarm.cli.daemon.demo;

import dev.swarm.host.exec.Programs;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Simulates machines with Linux namespaces. Each has its own network, processes, mounts and Docker
 * Engine, and is attached to an isolated bridge. All of them stop when this process exits, even
 * after a crash. Thread-safe.
 */
final class NamespaceMachineSimulator {
  private static final String NETWORK = "10.87.0.";
  private static final int VISITOR = 254;
  private static final long COMMAND_SECONDS_MAX = 60;
  private static final long BOOT_SECONDS_MAX = 20;
  private static final Path GROUPS = Path.of("/sys/fs/cgroup");
  private static final List<String> PROGRAMS =
      List.of(
          "dockerd", "docker", "unshare", "nsenter", "ip", "nft", "conntrack", "busybox", "tar");

  // Both scripts run until their standard input closes, which happens when this process exits.
  private static final String SWITCH =
      """
      ip link add br0 type bridge && ip addr add "$1/24" dev br0 && ip link set br0 up && echo up
      exec cat >/dev/null
      """;
  private static final String BOOT =
      """
      hostname "$1" &&
      for directory in docker containerd netns; do
        mkdir -p "/run/$directory" && mount -t tmpfs tmpfs "/run/$directory" || exit 1
      done
      mount --bind "$2" /etc/resolv.conf && ip link set lo up && echo up
      exec cat >/dev/null
      """;

  private final Path directory;
  private final Path image;
  private final Process bridgeProcess;
  private final Map<String, Machine> machines = new LinkedHashMap<>();
  private boolean closed;

  /**
   * A running simulated machine.
   *
   * @param power the {@code unshare} process, parent of the machine's init process
   */
  private record Machine(int number, Process power, long firstProcess) {}

  /**
   * Returns the commands that the simulation needs, such as {@code dockerd}, but that are not on
   * the PATH.
   */
  static List<String> missing() {
    List<String> path = List.of(System.getenv().getOrDefault("PATH", "").split(":", -1));
    return PROGRAMS.stream()
        .filter(program ->
            path.stream().noneMatch(pathEntry -> Files.isExecutable(Path.of(pathEntry, program))))
        .toList();
  }

  /**
   * Creates the network bridge, without machines yet. Files go into {@code directory}, which the
   * caller must delete.
   */
  NamespaceMachineSimulator(Path directory)
      throws IOException, DemoFailedException, InterruptedException {
    this.directory = directory;
    Files.writeString(directory.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
    image = image(directory);
    bridgeProcess =
        boot(
            "switch", List.of("unshare", "--net", "sh", "-c", SWITCH, "switch", NETWORK + VISITOR));
  }

  /** Builds an image archive from the host's static busybox, so that no registry is needed. */
  private static Path image(Path directory)
      throws IOException, DemoFailedException, InterruptedException {
    Path root = directory.resolve("image");
    Path bin = Files.createDirectories(root.resolve("bin"));
    for (String name : List.of("tmp", "etc")) {
      Files.createDirectories(root.resolve(name));
    }
    Path busybox = bin.resolve("busybox");
    Files.copy(Path.of(run(List.of("sh", "-c", "command -v busybox")).strip()), busybox);
    if (!busybox.toFile().setExecutable(true, false)) {
      throw new IOException(busybox + " cannot be made executable");
    }
    for (String program : List.of("sh", "sleep", "cat", "httpd", "wget", "hostname")) {
      Files.createSymbolicLink(bin.resolve(program), Path.of("busybox"));
    }
    Path tar = directory.resolve("image.tar");
    run(List.of("tar", "-C", root.toString(), "-cf", tar.toString(), "."));
    return tar;
  }

  private Process boot(String name, List<String> words)
      throws IOException, DemoFailedException, InterruptedException {
    Path log = directory.resolve(name + ".boot.log");
    Process process =
        Programs.builder(words)
            .redirectErrorStream(true)
            .redirectOutput(Redirect.to(log.toFile()))
            .start();
    long end = BOOT_SECONDS_MAX * 20;
    while (!Files.readString(log).contains("up")) {
      if (process.waitFor(50, TimeUnit.MILLISECONDS) || end-- == 0) {
        process.destroyForcibly();
        throw new DemoFailedException(name + " did not start: " + Files.readString(log).strip());
      }
    }
    return process;
  }

  /** Starts a simulated machine and connects it to the network bridge that all machines share. */
  synchronized void add(String name) throws IOException, DemoFailedException, InterruptedException {
    if (closed) {
      throw new DemoFailedException("cannot start a process: the demo is shutting down");
    }
    int number = machines.size() + 1;
    List<String> words =
        new ArrayList<>(
            List.of("unshare", "--uts", "--mount", "--net", "--ipc", "--pid", "--fork"));
    words.addAll(List.of("--mount-proc", "--kill-child", "--propagation", "private"));
    words.addAll(List.of("sh", "-c", BOOT, "boot", name));
    words.add(directory.resolve("resolv.conf").toString());
    Process power = boot(name, words);
    long first = power.toHandle().children().findFirst().orElseThrow().pid();
    machines.put(name, new Machine(number, power, first));
    String port = "p" + number;
    onSwitch(
        "ip", "link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", "" + first);
    onSwitch("ip", "link", "set", port, "master", "br0", "up");
    run(inside(name, List.of("ip", "addr", "add", address(name) + "/24", "dev", "eth0")));
    run(inside(name, List.of("ip", "link", "set", "eth0", "up")));
    run(inside(name, List.of("ip", "route", "add", "default", "via", NETWORK + VISITOR)));
  }

  /** Returns the command line that runs {@code command} in a machine's namespaces. */
  synchronized List<String> inside(String name, List<String> command) {
    Machine machine = Optional.ofNullable(machines.get(name)).orElseThrow();
    List<String> words = new ArrayList<>();
    words.addAll(List.of("nsenter", "-t", Long.toString(machine.firstProcess())));
    words.addAll(List.of("--mount", "--uts", "--net", "--ipc", "--pid", "--"));
    words.addAll(command);
    return words;
  }

  synchronized String address(String name) {
    return NETWORK + Optional.ofNullable(machines.get(name)).orElseThrow().number();
  }

  String engine(String name) {
    return "unix://" + directory.resolve(name + ".docker.sock");
  }

  /** Starts a machine's Docker Engine and imports the busybox image. */
  void startEngine(String name) throws IOException, DemoFailedException, InterruptedException {
    Path disk = directory.resolve(name + ".engine");
    List<String> words = new ArrayList<>(List.of("dockerd", "--host", engine(name)));
    words.addAll(List.of("--data-root", disk.resolve("data").toString()));
    words.addAll(List.of("--exec-root", disk.resolve("run").toString()));
    words.addAll(List.of("--pidfile", disk.resolve("pid").toString()));
    words.addAll(List.of("--cgroup-parent", "/" + group(name), "--userland-proxy=false"));
    Files.createDirectories(disk);
    Path log = directory.resolve(name + ".engine.log");
    Process engine =
        Programs.builder(inside(name, words))
            .redirectErrorStream(true)
            .redirectOutput(Redirect.to(log.toFile()))
            .start();
    Path socket = directory.resolve(name + ".docker.sock");
    while (!Files.exists(socket)) {
      if (engine.waitFor(100, TimeUnit.MILLISECONDS)) {
        List<String> lines = Files.readAllLines(log);
        throw new DemoFailedException(
            name + "'s engine exited" + (lines.isEmpty() ? "" : ": " + lines.getLast()));
      }
    }
    run(List.of("docker", "-H", engine(name), "import", image.toString(), "busybox:latest"));
  }

  private String group(String name) {
    return directory.getFileName() + "-" + name;
  }

  /** Sends an HTTP request from outside the swarm, and returns the response body. */
  String visit(String address, int port)
      throws IOException, DemoFailedException, InterruptedException {
    return onSwitch("busybox", "wget", "-q", "-O", "-", "http://" + address + ":" + port).strip();
  }

  private String onSwitch(String... command)
      throws IOException, DemoFailedException, InterruptedException {
    List<String> words =
        new ArrayList<>(List.of("nsenter", "--net=/proc/" + bridgeProcess.pid() + "/ns/net"));
    words.addAll(List.of(command));
    return run(words);
  }

  private static String run(List<String> words)
      throws IOException, DemoFailedException, InterruptedException {
    Process process =
        Programs.builder(words)
            .redirectErrorStream(true)
            .redirectInput(Redirect.from(Path.of("/dev/null").toFile()))
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (!process.waitFor(COMMAND_SECONDS_MAX, TimeUnit.SECONDS) || process.exitValue() != 0) {
      process.destroyForcibly();
      throw new DemoFailedException(String.join(" ", words) + " failed: " + output.strip());
    }
    return output;
  }

  /** Kills all of a machine's processes without warning. */
  void losePower(String name) throws InterruptedException {
    Machine machine;
    synchronized (this) {
      machine = Optional.ofNullable(machines.get(name)).orElseThrow();
    }
    ProcessHandle.of(machine.firstProcess()).ifPresent(ProcessHandle::destroyForcibly);
    machine.power().waitFor();
  }

  void takeDown() throws IOException, InterruptedException {
    List<String> names;
    synchronized (this) {
      closed = true;
      names = List.copyOf(machines.keySet());
    }
    for (String name : names) {
      losePower(name);
      removeGroups(name);
    }
    bridgeProcess.destroyForcibly().waitFor();
  }

  /** Removes a machine's cgroups, which the kernel keeps even when they are empty. */
  private void removeGroups(String name) throws IOException {
    List<Path> roots;
    try (Stream<Path> hierarchies = Files.list(GROUPS)) {
      roots = Stream.concat(Stream.of(GROUPS), hierarchies.filter(Files::isDirectory)).toList();
    }
    for (Path root : roots) {
      Path group = root.resolve(group(name));
      if (Files.isDirectory(group)) {
        try (Stream<Path> tree = Files.walk(group)) {
          for (Path each :
              tree.filter(Files::isDirectory).sorted(Comparator.reverseOrder()).toList()) {
            Files.deleteIfExists(each);
          }
        }
      }
    }
  }
}
