package dev.swarm.cli.e2e.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A disposable Debian system without Swarm installed, in its own mount, PID and network namespaces.
 * Changes to its files are kept in memory and discarded on close.
 */
public final class DisposableDebian implements AutoCloseable {
  private static final Duration BOOT_LIMIT = Duration.ofSeconds(20);
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /** The script for PID 1. An overlay mount keeps the cached root filesystem unchanged. */
  private static final String BOOT =
      """
      new=$2/root
      mount -t tmpfs tmpfs "$2" && mkdir "$2/upper" "$2/work" "$new" || exit 1
      mount -t overlay -o "lowerdir=$1,upperdir=$2/upper,workdir=$2/work" root "$new" || exit 1
      cd "$new" && mount -t proc proc proc || exit 1
      for dir in sys dev; do mount --rbind /$dir $dir || exit 1; done
      for dir in run tmp; do mount -t tmpfs tmpfs $dir || exit 1; done
      ip link set lo up && pivot_root . mnt && cd / && umount -l /mnt && echo up
      cat >/dev/null
      """;

  /**
   * Like {@link #BOOT}, but with systemd as PID 1. It gets its own /dev, and sees the cgroup that
   * it was started in as the root cgroup.
   */
  private static final String SYSTEMD =
      """
      new=$2/root
      mount -t tmpfs tmpfs "$2" && mkdir "$2/upper" "$2/work" "$new" || exit 1
      mount -t overlay -o "lowerdir=$1,upperdir=$2/upper,workdir=$2/work" root "$new" || exit 1
      cd "$new" && mount -t proc proc proc && mount -t sysfs sysfs sys || exit 1
      mount -t cgroup2 cgroup sys/fs/cgroup || exit 1
      for dir in dev run var/lib/docker var/lib/containerd; do
        mkdir -p $dir && mount -t tmpfs -o mode=755 tmpfs $dir || exit 1
      done
      mkdir dev/pts dev/shm && ln -s pts/ptmx dev/ptmx && ln -s /proc/self/fd dev/fd || exit 1
      mount -t devpts -o newinstance,ptmxmode=0666 devpts dev/pts || exit 1
      for device in null zero full random urandom; do
        touch dev/$device && mount --bind /dev/$device dev/$device || exit 1
      done
      : >etc/machine-id
      ip link set lo up && pivot_root . mnt && cd / && umount -l /mnt && echo up
      exec env -i container=test PATH=/usr/sbin:/usr/bin:/sbin:/bin \
        /lib/systemd/systemd >/dev/null 2>&1
      """;

  private static final String GROUPED =
      "mkdir \"$0\" && echo $$ >\"$0/cgroup.procs\" && exec \"$@\"";

  private final Path place;
  private final Optional<Path> group;
  private final ScenarioLog scenarioLog;
  private final Process power;
  private final long firstProcess;

  private DisposableDebian(
      Path place, Optional<Path> group, ScenarioLog scenarioLog, Process power, long firstProcess) {
    this.place = place;
    this.group = group;
    this.scenarioLog = scenarioLog;
    this.power = power;
    this.firstProcess = firstProcess;
  }

  /**
   * Starts a system without systemd. If it cannot be built, the test is skipped, or fails in CI.
   */
  public static DisposableDebian start(ScenarioLog scenarioLog) throws IOException {
    Path place = Files.createTempDirectory("swarm-fresh");
    return start(scenarioLog, place, Optional.empty(), EngineRootFilesystem.PODMAN.path(), BOOT);
  }

  /** Boots a system with systemd, which starts Docker Engine and the other enabled units. */
  public static DisposableDebian boot(ScenarioLog scenarioLog) throws IOException {
    return bootFrom(EngineRootFilesystem.DOCKER, scenarioLog);
  }

  /** Like {@link #boot}, with Buildx, an SSH server and sudo. */
  public static DisposableDebian bootCloudImage(ScenarioLog scenarioLog) throws IOException {
    return bootFrom(EngineRootFilesystem.CLOUD, scenarioLog);
  }

  private static DisposableDebian bootFrom(EngineRootFilesystem root, ScenarioLog scenarioLog)
      throws IOException {
    Path place = Files.createTempDirectory("swarm-booted");
    Path groups =
        Path.of(
            ExternalCommands.run(List.of("findmnt", "-n", "-t", "cgroup2", "-o", "TARGET")).line());
    Path group = groups.resolve(place.getFileName());
    DisposableDebian system = start(scenarioLog, place, Optional.of(group), root.path(), SYSTEMD);
    Poller.await(
        "all units are started",
        LIMIT,
        () ->
            List.of("running", "degraded")
                .contains(system.run("systemctl", "is-system-running").out().strip()));
    return system;
  }

  private static DisposableDebian start(
      ScenarioLog scenarioLog, Path place, Optional<Path> group, Path root, String boot)
      throws IOException {
    Path log = place.resolveSibling(place.getFileName() + ".log");
    List<String> words = new ArrayList<>();
    group.ifPresent(path -> words.addAll(List.of("sh", "-c", GROUPED, path.toString())));
    words.addAll(List.of("unshare", "--uts", "--mount", "--net", "--ipc", "--cgroup"));
    words.addAll(List.of("--pid", "--fork", "--kill-child", "--propagation", "private"));
    words.addAll(List.of("sh", "-c", boot, "boot", root.toString(), place.toString()));
    Process power = ExternalCommands.start(words, Map.of(), log);
    try {
      Poller.await("a fresh system", BOOT_LIMIT, () -> Files.readString(log).contains("up"));
    } finally {
      Files.delete(log);
    }
    long first = power.toHandle().children().findFirst().orElseThrow().pid();
    return new DisposableDebian(place, group, scenarioLog, power, first);
  }

  /** Links this system and another one with a veth pair, and gives each its address. */
  public void connect(String address, DisposableDebian other, String otherAddress) {
    link("eth0", other, "eth0");
    String configure = "ip addr add $0/24 dev eth0 && ip link set eth0 up";
    run("sh", "-c", configure, address).ok();
    other.run("sh", "-c", configure, otherAddress).ok();
  }

  /** Creates a veth pair between this system and another one. */
  void link(String device, DisposableDebian other, String otherDevice) {
    String link =
        "nsenter -t %d --net ip link add %s type veth peer name %s netns %d"
            .formatted(firstProcess, device, otherDevice, other.firstProcess);
    ExternalCommands.run(List.of(link.split(" "))).ok();
  }

  public CommandResult run(String... command) {
    CommandResult commandResult = ExternalCommands.run(inside(List.of(command)), Map.of(), LIMIT);
    scenarioLog.ran(commandResult);
    return commandResult;
  }

  public Process start(List<String> command, Map<String, String> environment, Path log) {
    return ExternalCommands.start(inside(command), environment, log);
  }

  /**
   * Starts a command by systemd socket activation, with the socket as its standard input. {@code
   * socket} is a path on the test machine.
   */
  public Process startSocketActivated(Path socket, List<String> command, Path log) {
    List<String> words = new ArrayList<>(List.of("systemd-socket-activate", "--inetd"));
    words.addAll(List.of("--listen", socket.toString()));
    words.addAll(inside(command));
    return ExternalCommands.start(words, Map.of(), log);
  }

  /** Returns the problems that {@code systemd-analyze verify} finds in the units, or "" if none. */
  public String unitProblems(String... units) {
    String own = "/lib/systemd/system/";
    // The units refer to systemd's own units, which this system lacks.
    ExternalCommands.run(List.of("cp", "-rn", own + ".", file(own).toString())).ok();
    List<String> words = new ArrayList<>(List.of("systemd-analyze", "verify", "--man=no"));
    words.add("--root=" + file("/"));
    words.addAll(List.of(units));
    CommandResult verified = ExternalCommands.run(words);
    scenarioLog.ran(verified);
    return verified.ok() + verified.err();
  }

  public List<String> inside(List<String> command) {
    List<String> words = new ArrayList<>();
    words.addAll(List.of("nsenter", "-t", Long.toString(firstProcess), "--mount", "--uts"));
    words.addAll(List.of("--net", "--ipc", "--pid", "--cgroup", "--"));
    words.addAll(command);
    return words;
  }

  /** Returns the path by which this JVM can access a file of the system. */
  public Path file(String path) {
    return Path.of("/proc", Long.toString(firstProcess), "root").resolve(path.substring(1));
  }

  private static void removeGroup(Path group) {
    List<String> all = List.of("find", group.toString(), "-depth", "-type", "d");
    List<String> words = new ArrayList<>(all);
    words.addAll(List.of("-exec", "rmdir", "{}", "+"));
    Poller.await(
        "its control groups are gone", BOOT_LIMIT, () -> ExternalCommands.run(words).succeeded());
  }

  @Override
  public void close() {
    ProcessHandle.of(firstProcess).ifPresent(ProcessHandle::destroyForcibly);
    try {
      power.waitFor();
      Files.delete(place);
      group.ifPresent(DisposableDebian::removeGroup);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
