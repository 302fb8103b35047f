package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Money that moves during a backup is neither lost nor doubled, although cold files are not read.
 */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class BackupBalancesIT {
  private static final String MAPPINGS =
      """
      import mmap, posix, time
      def accounts(path):
          with open(path, "a+b") as file:
              file.truncate(8 << 20)
              return memoryview(mmap.mmap(file.fileno(), 0)).cast("q")
      debit, credit = accounts("/debit/accounts"), accounts("/credit/accounts")
      """;

  /** Moves money from one volume to another, only through mappings, while /tmp/awake exists. */
  private static final String TELLER =
      """
      open("/debit/cold", "w").write("cold")
      at = 0
      while True:
          time.sleep(0.001)
          if posix.access("/tmp/awake", 0):
              at = (at + 100003) % len(debit)
              debit[at] -= 1
              credit[at] += 1
      """;

  private static final String AUDIT = "print(-sum(debit), sum(credit), open('/debit/cold').read())";

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("backup-balances");
  private final Host node = lab.host("node");
  private int restores;

  @Test
  void postgresThatWakesDuringABackupKeepsItsBalances() throws Exception {
    BackupStore store = start();
    RealImages.postgres("postgres:15", List.of(node));
    startPostgres("db", "data");
    sql("db", RepositoryRestoreIT.ACCOUNTS);
    sql("db", "create table cold as select generate_series(1, 1000) n");
    sql("db", "checkpoint");
    store.enableS3(node).ok();

    backUpAndWake("db", "while psql -U postgres -qc 'call transfer()' -c checkpoint; do :; done");
    startPostgres("woken", restore("data"));
    assertEquals("2000000", sql("woken", "select sum(balance) from accounts"));

    lab.journal().step("money moves during a whole backup");
    BackupStore.swarm(node, "backup", "run").ok();
    startPostgres("busy", restore("data"));
    assertEquals("2000000|t", sql("busy", "select sum(balance), min(balance) < 100 from accounts"));
    assertEquals("500500", sql("busy", "select sum(n) from cold"));
  }

  @Test
  void writerWithOnlyMappingsKeepsItsBalancesAcrossTwoVolumes() throws Exception {
    node.engine().of(EngineKind.STOCK);
    BackupStore store = start();
    RealImages.python("python", List.of(node));
    node.swarm(
            "service",
            "create",
            "--name=teller",
            "--no-resolve-image",
            "--mount=src=debit,dst=/debit",
            "--mount=src=credit,dst=/credit",
            "python",
            "python3",
            "-Sc",
            MAPPINGS + TELLER)
        .ok();
    store.enableS3(node).ok();

    backUpAndWake("teller", ": >/tmp/awake");
    long woken = auditBackup();

    lab.journal().step("money moves during a whole backup");
    BackupStore.swarm(node, "backup", "run").ok();
    node.swarm("exec", "teller", "mv", "/tmp/awake", "/tmp/asleep").ok();
    assertTrue(auditBackup() > woken);

    lab.journal().step("the next backup has the transfers since that pause");
    BackupStore.swarm(node, "backup", "run").ok();
    assertEquals(audit("debit", "credit"), auditBackup());
  }

  private BackupStore start() throws IOException {
    BackupStore store = BackupStore.start(lab);
    SwarmSetup.start(node);
    RealImages.restic(List.of(node));
    return store;
  }

  /** Starts a script in the service's task once the backup has created its staging volume. */
  private void backUpAndWake(String service, String script) throws Exception {
    lab.journal().step("the writer wakes during a backup");
    String task =
        node.docker("ps", "-q", "--filter=label=com.docker.swarm.service.name=" + service).line();
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<CommandResult> backup = thread.submit(() -> BackupStore.swarm(node, "backup", "run"));
      Poller.await(
          "the backup stages",
          SwarmDriver.LIMIT,
          () ->
              backup.isDone() || node.docker("volume", "ls", "-q").ok().contains("swarm-staging-"));
      Poller.await(
          "the writer wakes",
          SwarmDriver.LIMIT,
          () -> node.docker("exec", "-d", task, "sh", "-c", script).succeeded());
      backup.get().ok();
    }
  }

  /** Returns a new volume with the last backup. */
  private String restore(String volume) {
    String copy = volume + ++restores;
    BackupStore.swarm(node, "volume", "restore", volume, "--as=" + copy).ok();
    return copy;
  }

  private long auditBackup() {
    return audit(restore("debit"), restore("credit"));
  }

  /** Returns the number of transfers. A pause may fall between the two halves of one. */
  private long audit(String debit, String credit) {
    String sums =
        node.docker(
                "run",
                "--rm",
                "--network=none",
                "--volume=" + debit + ":/debit",
                "--volume=" + credit + ":/credit",
                "python",
                "python3",
                "-Sc",
                MAPPINGS + AUDIT)
            .line();
    lab.journal().step("debited and credited: " + sums);
    String[] fields = sums.split(" ", -1);
    long inTransit = Long.parseLong(fields[0]) - Long.parseLong(fields[1]);
    assertTrue(inTransit == 0 || inTransit == 1, sums);
    assertEquals("cold", fields[2]);
    return Long.parseLong(fields[1]);
  }

  private void startPostgres(String service, String volume) {
    BackupStore.swarm(
            node,
            "service",
            "create",
            "--name=" + service,
            "--no-resolve-image",
            "--mount=dst=/var/lib/postgresql/data,src=" + volume,
            "--env=POSTGRES_PASSWORD_FILE=/etc/group",
            "--health-cmd=pg_isready -h 127.0.0.1",
            "--health-interval=1s",
            "--health-retries=60",
            "postgres:15")
        .ok();
  }

  private String sql(String service, String statement) {
    return node.swarm("exec", service, "psql", "-U", "postgres", "-Atc", statement).ok().strip();
  }
}
