package dev.swarm.cli.e2e.lab;

import dev.swarm.cli.daemon.tasksocket.TaskApiSocketFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A simulated machine with its own network, PID, UTS and mount namespaces. Its disk is a directory
 * that survives a power loss; {@code /run} and {@code /dev/shm} do not.
 *
 * <p>Killing its PID 1 ends all its processes, including containers, which simulates a power loss.
 */
public final class Host {
  private static final Duration BOOT_LIMIT = Duration.ofSeconds(20);

  /**
   * The script for PID 1. It mounts private directories under /run so that engines do not clash.
   */
  private static final String BOOT =
      """
      hostname "$1" &&
      for dir in docker containerd netns containers libpod runc; do
        mkdir -p /run/$dir && mount -t tmpfs tmpfs /run/$dir || exit 1
      done
      mount -t tmpfs tmpfs /dev/shm &&
      mount --bind "$2" /etc/resolv.conf && ip link set lo up && echo up
      cat >/dev/null
      """;

  private final TestEnvironment testEnvironment;
  private final int number;
  private final String name;
  private final Path disk;
  private final ContainerEngineProcess containerEngineProcess;
  private final DaemonProcess daemonProcess;
  private @Nullable Process power;
  private long firstProcess;
  private Runnable endDelay = () -> {};
  private @Nullable Path memoryGroup;
  private volatile boolean hasSecondAddress;

  Host(TestEnvironment testEnvironment, int number, String name) {
    this.testEnvironment = testEnvironment;
    this.number = number;
    this.name = name;
    this.disk = testEnvironment.directory().resolve("h" + number);
    this.containerEngineProcess = new ContainerEngineProcess(this);
    this.daemonProcess = new DaemonProcess(this);
  }

  public String name() {
    return name;
  }

  public String address() {
    return "10.89.0." + (hasSecondAddress ? number + 128 : number);
  }

  /** Replaces the interface's address. The next call restores the first one. */
  public void changeAddress() {
    hasSecondAddress = !hasSecondAddress;
    run("ip", "-4", "addr", "flush", "dev", "eth0").ok();
    configureInterface();
  }

  private void configureInterface() {
    run("ip", "addr", "add", address() + "/24", "dev", "eth0").ok();
    run("ip", "link", "set", "eth0", "up").ok();
    run("ip", "route", "add", "default", "via", "10.89.0.254").ok();
  }

  public Path disk() {
    return disk;
  }

  public TestEnvironment lab() {
    return testEnvironment;
  }

  /** Returns the path by which this JVM can access a file of the host while it is powered on. */
  public Path file(String path) {
    return Path.of("/proc", Long.toString(firstProcess), "root").resolve(path.substring(1));
  }

  public Path log(String program) {
    return testEnvironment.logDirectory().resolve(name + "." + program + ".log");
  }

  /** Returns a cgroup name that is unique to this host. */
  String group() {
    return testEnvironment.directory().getFileName() + "-" + number;
  }

  /**
   * Limits the memory of the programs that start from now on, and of their containers, together.
   *
   * @return the cgroup
   */
  public Path limitMemory(long bytes) throws IOException {
    boolean v1 = Files.isDirectory(Path.of("/sys/fs/cgroup/memory"));
    Path group = Files.createDirectory(Path.of("/sys/fs/cgroup", v1 ? "memory" : "", group()));
    Files.writeString(group.resolve(v1 ? "memory.limit_in_bytes" : "memory.max"), "" + bytes);
    memoryGroup = Files.createDirectory(group.resolve("system"));
    return group;
  }

  public ContainerEngineProcess engine() {
    return containerEngineProcess;
  }

  public DaemonProcess daemon() {
    return daemonProcess;
  }

  public CommandResult docker(String... arguments) {
    return containerEngineProcess.docker(arguments);
  }

  public CommandResult swarm(String... arguments) {
    return daemonProcess.swarm(arguments);
  }

  /** Boots the host and connects it to the network. Does not start the engine or the daemon. */
  public void powerOn() {
    try {
      Files.createDirectories(disk);
      Path log = log("boot");
      Files.writeString(log, "");
      Process process = ExternalCommands.start(boot(), Map.of(), log);
      power = process;
      Poller.await(name + " is up", BOOT_LIMIT, () -> Files.readString(log).contains("up"));
      firstProcess = process.toHandle().children().findFirst().orElseThrow().pid();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    String port = port();
    // Use the same MAC address at every boot, because neighbours cache it.
    testEnvironment
        .onSwitch(
            "ip",
            "link",
            "add",
            port,
            "type",
            "veth",
            "peer",
            "name",
            "eth0",
            "address",
            "02:89:00:00:00:%02x".formatted(number),
            "netns",
            Long.toString(firstProcess))
        .ok();
    configureInterface();
    testEnvironment.plugIn(port);
  }

  /** Replaces the machine's boot ID, which hosts share, with a new one until the next power-off. */
  public void renewBootId() throws IOException {
    Path bootId = Files.writeString(disk.resolve("boot_id"), UUID.randomUUID() + "\n");
    run("mount", "--bind", bootId.toString(), "/proc/sys/kernel/random/boot_id").ok();
  }

  private List<String> boot() {
    return List.of(
        "unshare",
        "--uts",
        "--mount",
        "--net",
        "--ipc",
        "--pid",
        "--fork",
        "--mount-proc",
        "--kill-child",
        "--propagation",
        "private",
        "sh",
        "-c",
        BOOT,
        "boot",
        name,
        testEnvironment.directory().resolve("resolv.conf").toString());
  }

  private String port() {
    return "p" + number;
  }

  /** Kills all processes. Disconnects the network first, so that peers see no connection close. */
  public void powerOff() {
    Process running = power;
    if (running == null) {
      return;
    }
    power = null;
    testEnvironment.onSwitch("ip", "link", "set", port(), "nomaster");
    ProcessHandle.of(firstProcess).ifPresent(ProcessHandle::destroyForcibly);
    try {
      running.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    testEnvironment.onSwitch("ip", "link", "delete", port());
    try {
      // Hosts share the top of /run with the machine, so a killed daemon's sockets would stay.
      TaskApiSocketFile.of(daemonProcess.data(), disk).delete();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sets the MTU of this host's interface and of its switch port. */
  public void mtu(int bytes) {
    testEnvironment.onSwitch("ip", "link", "set", port(), "mtu", Integer.toString(bytes)).ok();
    run("ip", "link", "set", "eth0", "mtu", Integer.toString(bytes)).ok();
  }

  public void partition() {
    testEnvironment.unplug(port());
  }

  /** Delays every frame to and from this host by the given time. */
  public void delay(Duration each) {
    endDelay = testEnvironment.delay(port(), each);
  }

  /** Ends {@link #partition} and {@link #delay}. */
  public void heal() {
    endDelay.run();
    endDelay = () -> {};
    testEnvironment.plugIn(port());
  }

  public void dropIncoming() {
    run("iptables", "-I", "INPUT", "-i", "eth0", "-j", "DROP").ok();
  }

  public void dropOutgoing() {
    run("iptables", "-I", "OUTPUT", "-o", "eth0", "-j", "DROP").ok();
  }

  public void stopDropping() {
    run("iptables", "-F").ok();
  }

  public CommandResult run(String... command) {
    return ExternalCommands.run(inside(List.of(command)));
  }

  /** Starts a command on this host. Its process is the only child of the returned process. */
  public Process start(List<String> command, Map<String, String> environment, Path log) {
    return ExternalCommands.start(inside(command), environment, log);
  }

  public List<String> inside(List<String> command) {
    List<String> words = new ArrayList<>();
    if (memoryGroup != null) {
      words.addAll(
          List.of("sh", "-c", "echo $$ >$0/cgroup.procs && exec \"$@\"", "" + memoryGroup));
    }
    words.addAll(
        List.of("nsenter", "-t", Long.toString(firstProcess), "--mount", "--uts", "--net"));
    words.addAll(List.of("--ipc", "--pid", "--"));
    words.addAll(command);
    return words;
  }

  /** Fetches a web server's root page from this host and returns the body. Fails if unreachable. */
  public String page(Host server, int port) {
    return page(Path.of("/proc/self/ns/net"), server.address(), port);
  }

  public String page(Path namespace, String address, int port) {
    // Avoids busybox: the static build crashes in NSS modules that some machines configure.
    String get =
        """
        exec 3<>"/dev/tcp/$0/$1" && printf 'GET / HTTP/1.0\r\n\r\n' >&3 && cat <&3
        """;
    List<String> words = new ArrayList<>(List.of("nsenter", "--net=" + namespace));
    words.addAll(List.of("timeout", "3", "bash", "-c", get, address, Integer.toString(port)));
    String answer = run(words.toArray(String[]::new)).ok();
    return answer.substring(answer.indexOf("\r\n\r\n") + 4);
  }

  @Override
  public String toString() {
    return name;
  }
}
