package dev.swarm.cli.e2e.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A test environment of several simulated hosts on a private network, all on one machine. Needs
 * root, iproute2 and util-linux.
 *
 * <p>The switch is a bridge in its own network namespace. Each namespace is anonymous and is kept
 * alive by a child process that exits when its standard input closes, so only files can outlive
 * this JVM, even if it is killed.
 */
public final class Lab implements AutoCloseable {
  private static final String BRIDGE = "br0";

  private final Path directory;
  private final Path records;
  private final Journal journal;
  private final Process wire;
  private final List<Host> hosts = new ArrayList<>();
  private final Thread atExit = new Thread(this::end);

  private Lab(String story) {
    try {
      directory = Files.createTempDirectory("swarm-e2e-");
      // Process tasks run as other users, who must be able to traverse this directory.
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
      Files.writeString(directory.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
      Path target = Path.of(System.getProperty("swarm.e2e.records", "target/e2e"));
      records = target.resolve(story).toAbsolutePath();
      Programs.run(List.of("rm", "-rf", records.toString()));
      journal = Journal.of(story, records);
      wire =
          Programs.start(
              List.of("unshare", "--net", "sh", "-c", "echo up; exec cat >/dev/null"),
              Map.of(),
              records.resolve("switch.log"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  /**
   * @param story the name of the test's log directory
   */
  public static Lab open(String story) {
    Lab lab = new Lab(story);
    Until.holds(
        "the switch is there",
        Duration.ofSeconds(10),
        () -> Files.readString(lab.records.resolve("switch.log")).contains("up"));
    lab.onSwitch("ip", "link", "add", BRIDGE, "type", "bridge").ok();
    lab.onSwitch("ip", "link", "set", BRIDGE, "up").ok();
    return lab;
  }

  /** Adds a powered-on host with nothing running. Addresses count up from 10.89.0.1. */
  public Host host(String name) {
    Host host = new Host(this, hosts.size() + 1, name);
    hosts.add(host);
    host.powerOn();
    return host;
  }

  public Journal journal() {
    return journal;
  }

  public Path directory() {
    return directory;
  }

  /** Returns the log directory, which is kept after the test. */
  public Path records() {
    return records;
  }

  /** Runs a command in the switch's network namespace. */
  Output onSwitch(String... command) {
    return Programs.run(onSwitch(List.of(command)));
  }

  private List<String> onSwitch(List<String> command) {
    List<String> words =
        new ArrayList<>(List.of("nsenter", "--net=/proc/" + wire.pid() + "/ns/net"));
    words.addAll(command);
    return words;
  }

  void plugIn(String port) {
    onSwitch("ip", "link", "set", port, "master", BRIDGE).ok();
    onSwitch("ip", "link", "set", port, "up").ok();
  }

  /**
   * Delays a port's frames by inserting a {@link LongCable} between it and the switch.
   *
   * @return an action that removes the delay
   */
  Runnable delay(String port, Duration each) {
    String near = port + "near";
    String far = port + "far";
    String joint = port + "joint";
    List<String> words = new ArrayList<>(Programs.java(LongCable.class));
    words.addAll(List.of(near, far, Long.toString(each.toMillis())));
    Process cable = Programs.start(onSwitch(words), Map.of(), records.resolve("switch.log"));
    Until.holds(
        "the cable is there", Swarms.LIMIT, () -> onSwitch("ip", "link", "show", far).succeeded());
    onSwitch("ip", "link", "add", joint, "up", "type", "bridge").ok();
    onSwitch("ip", "link", "set", near, "master", joint, "up").ok();
    plugIn(far);
    onSwitch("ip", "link", "set", port, "master", joint).ok();
    return () -> {
      cable.destroyForcibly().onExit().join();
      plugIn(port);
      onSwitch("ip", "link", "delete", joint).ok();
    };
  }

  /** Detaches a port from the bridge. Its frames are dropped, and neither side is notified. */
  void unplug(String port) {
    onSwitch("ip", "link", "set", port, "nomaster").ok();
  }

  /** Powers off all hosts and deletes their files. */
  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(atExit);
    end();
  }

  private void end() {
    hosts.forEach(Host::powerOff);
    wire.destroyForcibly();
    String groups = directory.getFileName() + "*";
    Programs.run(
        List.of(
            "find",
            "/sys/fs/cgroup",
            "-depth",
            "-type",
            "d",
            "(",
            "-name",
            groups,
            "-o",
            "-path",
            "*/" + groups + "/*",
            ")",
            "-exec",
            "rmdir",
            "{}",
            "+"));
    Programs.run(List.of("rm", "-rf", directory.toString()));
  }
}
