package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.NeedsRestic;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.e2e.lab.UserShell;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Exports a volume whose task appends each row to a file before, and one after, a large file. */
@NeedsHosts
@NeedsRealPrograms
@NeedsRestic
@FullSuiteOnly
final class VolumeExportIT {
  private static final String CREATE =
      """
      swarm service create -d --name db --init --no-resolve-image --mount src=data,dst=/data \
        busybox sh -c 'cd /data; head -c 100000000 /dev/urandom >m
          while sleep 0.01; do echo row >>a; echo row >>z; done'
      """;

  /** The client stalls after the first byte, until the task has written 20 more rows. */
  private static final String SLOW_EXPORT =
      """
      rm -rf out; mkdir out
      rows="$(docker volume inspect -f '{{.Mountpoint}}' data)/z"
      swarm volume export %s data | {
        dd bs=1 count=1 status=none
        goal=$(($(wc -l <"$rows") + 20))
        until [ "$(wc -l <"$rows")" -ge $goal ]; do sleep 0.1; done
        cat
      } | tar -xC out
      echo $(($(wc -l <out/a) - $(wc -l <out/z)))
      """;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("volume-export");
  private final Host node = lab.host("manager0");
  private final UserShell shell = new UserShell(node, node.disk());

  @Test
  void archiveIsOfOneInstantAndASlowClientDelaysNoWriter() {
    SwarmSetup.start(node);
    shell.run(CREATE).ok();
    Poller.await(
        "the task writes rows",
        SwarmDriver.LIMIT,
        () -> shell.run("swarm exec db ls /data/z").succeeded());
    List<String> tasks = node.engine().tasks();

    lab.journal().step("without the image that ends a pause");
    shell.expect(1, "--stop, or use --live", "swarm volume export -o data.tar data");
    shell.expect(1, "choose one", "swarm volume export --live --stop -o data.tar data");
    assertTrue(Integer.parseInt(shell.run(SLOW_EXPORT.formatted("--live")).line()) < 0);

    lab.journal().step("with a pause");
    RealImages.restic(List.of(node));
    String lead = shell.run(SLOW_EXPORT.formatted("")).line();
    assertTrue(lead.matches("[01]"), lead);
    assertEquals(tasks, node.engine().tasks());
    Poller.await(
        "the staged copy is gone",
        SwarmDriver.LIMIT,
        () -> shell.run("docker volume ls -q").ok().equals("data\n"));
  }
}
