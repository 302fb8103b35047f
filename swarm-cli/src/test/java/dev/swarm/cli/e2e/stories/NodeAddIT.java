package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SshHost;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests {@code swarm node add}, which turns a machine with only Docker Engine and SSH into a node.
 */
@NeedsHosts
@FullSuiteOnly
final class NodeAddIT {
  private static final Duration LIMIT = Duration.ofMinutes(4);

  private static List<String> add(Host manager, SshHost there, String... flags) {
    List<String> words = new ArrayList<>(List.of("env", "SWARM_HOST=" + manager.daemon().url()));
    words.addAll(List.of(DaemonProcess.program().toString(), "node", "add", there.url()));
    words.addAll(List.of("--identity", there.key()));
    words.addAll(List.of(flags));
    return words;
  }

  private static CommandResult run(Host manager, List<String> words) {
    CommandResult commandResult = ExternalCommands.run(manager.inside(words), Map.of(), LIMIT);
    manager.lab().journal().ran(commandResult);
    return commandResult;
  }

  /** Starts {@code node add} and suspends its ssh client once the remote join has begun. */
  private static Process heldAfterItsJoin(Host manager, Host bare, SshHost there) {
    // Drop only data packets: the connectivity check passes, but the join blocks.
    String silence = "iptables -I OUTPUT -p tcp --dport 2377 --tcp-flags PSH PSH -j DROP";
    bare.run(silence.split(" ", -1)).ok();
    Process command = manager.start(add(manager, there), Map.of(), manager.log("killed"));
    Poller.await("it joins", LIMIT, () -> runs(bare, "join --token"));
    manager.run("pkill", "-STOP", "-x", "ssh").ok();
    bare.run("iptables", "-D", "OUTPUT", "1").ok();
    return command;
  }

  private static boolean runs(Host host, String commandPattern) {
    return host.run("pgrep", "-f", commandPattern).succeeded();
  }

  @Test
  void nodeAddJoinsAManagerAndLeavesNoFilesIfItFails() throws IOException {
    try (TestEnvironment testEnvironment = TestEnvironment.open("node-add")) {
      Host manager = testEnvironment.host("manager0");
      Host bare = testEnvironment.host("bare");
      SwarmDriver swarm = SwarmDriver.init(manager);
      bare.engine().start();
      SshHost there = SshHost.start(bare);
      there.knownTo(manager);

      testEnvironment.journal().step("a port is taken");
      Process other =
          bare.start(
              List.of("/bin/busybox", "nc", "-l", "-p", "2377"), Map.of(), bare.log("other"));
      Poller.await(
          "somebody listens",
          SwarmDriver.LIMIT,
          () -> bare.run("grep", "-q", ":0949 ", "/proc/net/tcp", "/proc/net/tcp6").succeeded());
      run(manager, add(manager, there))
          .assertRejected("port 2377 (tcp) is already in use: stop the program");
      other.children().forEach(ProcessHandle::destroyForcibly);
      assertEquals(List.of(), there.changes());

      testEnvironment.journal().step("the command is killed when the machine has joined");
      Process killed = heldAfterItsJoin(manager, bare, there);
      Poller.await(
          "it has networks",
          LIMIT,
          () -> there.changes().stream().anyMatch(file -> file.startsWith("+/run/netns/")));
      killed.descendants().toList().forEach(ProcessHandle::destroyForcibly);
      Poller.await("the script has ended", LIMIT, () -> !runs(bare, "^sh -c echo swarm: started"));
      assertEquals(List.of(), there.changes());

      testEnvironment.journal().step("it is added");
      CommandResult added =
          run(manager, add(manager, there, "--label", "zone=a", "--role", "manager"));
      assertTrue(added.ok().contains("is ready and is a manager."), added::out);
      assertEquals(
          "Ready Reachable",
          manager
              .swarm(
                  "node",
                  "ls",
                  "-f",
                  "node.label=zone=a",
                  "--format",
                  "{{.Status}} {{.ManagerStatus}}")
              .line());
      swarm.awaitReady(manager);
    }
  }
}
