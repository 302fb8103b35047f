package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.api.Clock;
import dev.swarm.core.control.node.NodeAdmission;
import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.operation.proxy.ProxyReport;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.report.event.ProblemEvents;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.ImageWriter;
import dev.swarm.v1.BackupSummary;
import dev.swarm.v1.DomainStatus;
import dev.swarm.v1.JobRun;
import dev.swarm.v1.StoredBackup;
import dev.swarm.worker.identity.RenewalSchedule;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.RootCA;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs three machines for a year, with an HTTPS site, a nightly job and backup, weekly deploys and
 * monthly reboots. The simulation skips idle time. It runs the real renewal schedule, with real
 * certificates.
 */
@ExtendWith(QuietLog.class)
@FullSuiteOnly
class YearTest {
  private static final Duration DAY = Duration.ofDays(1);

  private final Simulation simulation =
      new Simulation(
          Script.of("cluster --seed=1 --managers=3 --workers=3 --manager-machines --networks")
              .setup());
  private final ScriptRunner user = new ScriptRunner(simulation);
  private final SecureRandom random = new SecureRandom();
  private final CertificateAuthority authority = CertificateAuthority.create(now(), random);
  private int renewals;

  private Instant now() {
    return simulation.manager(0).now();
  }

  private Snapshot state() {
    return simulation.invariants().newest();
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void swarmStaysHealthyWithoutCommandsAndItsStateStopsGrowing() {
    int[] largestByMonth = new int[13];
    Set<Long> siteExpiries = new HashSet<>();
    simulation.simulate(() -> {
      simulation.hosts().forEach(this::renewCertificatesOf);
      run("swarm alert add ops http://receiver/ok");
      simulation.repository().fails = _ -> false;
      // At the job's time, so that a night takes no more simulated time.
      run("swarm backup enable s3:https://store/bucket --schedule='0 3 * * *'");
      run("swarm proxy enable");
      run("swarm network create blog");
      run("swarm service create --name=blog --network=blog --domain=blog.test web:1 serve");
      for (int day = 0; day < 365; day++) {
        if (day % 7 == 0) {
          run(
              "TAG=%1$d PASSWORD=%2$d swarm stack deploy --compose-file=web.yml --compose-file=db.yml --compose-file=migrate.yml --compose-file=nightly.yml shop"
                  .formatted(100 + day, 1 + day % 2));
        }
        if (day % 30 == 29) {
          for (int machine = 0; machine < 3; machine++) {
            run("fault shut-down --for=60s host-" + machine);
            run("sleep 90s");
          }
        }
        passNight();
        Diagnosis health = simulation.leader().orElseThrow().api().diagnose(_ -> true);
        assertEquals(List.of(), health.report().problems(), "day " + day);
        // A real leader does this every minute, which also removes the expired events.
        var _ =
            simulation
                .leader()
                .orElseThrow()
                .control()
                .submit(ProblemEvents.record(health.problems()));
        DomainStatus blog = ProxyReport.status(state(), now()).getDomains(0);
        assertEquals(DomainStatus.State.SERVING, blog.getState(), "day " + day);
        siteExpiries.add(blog.getExpiresAt().getSeconds());
        int month =
            now().atZone(ZoneOffset.UTC).getYear() > 2026
                ? 0
                : now().atZone(ZoneOffset.UTC).getMonthValue();
        largestByMonth[month] = Math.max(largestByMonth[month], stateBytes());
      }
      assertEquals(List.of(), simulation.history().notifications().toList());
    });
    assertTrue(renewals >= 3 * 6, renewals + " certificates");
    assertEquals(
        1 + 365 / 60, siteExpiries.size(), "a site's certificate is renewed every 60 days");
    List<BackupSummary> kept = BackupReport.status(state(), "").getBackupsList();
    Duration oldest = Duration.between(Durations.toJava(kept.getLast().getTakenAt()), now());
    assertTrue(kept.size() <= 7 + 4 + 6 && oldest.toDays() >= 4 * 30, kept::toString);
    assertTrue(largestByMonth[12] <= largestByMonth[3] * 1.1, Arrays.toString(largestByMonth));
  }

  private void run(String line) {
    user.run(ScriptLine.of(line));
    Operation last = simulation.history().operations().toList().getLast();
    assertTrue(
        !line.contains("swarm")
            || last.result() == Operation.Result.SUCCEEDED
            || last.result() == Operation.Result.ACCEPTED,
        last::toString);
  }

  /** Skips to just before the job is due, and runs until every timer of a minute has fired. */
  private void passNight() {
    Instant due = now().truncatedTo(ChronoUnit.DAYS).plus(DAY).plusSeconds(3 * 3600);
    Duration idle = Duration.between(now(), due.minusSeconds(1));
    simulation.managers().forEach(manager -> manager.leap(idle));
    simulation.resetEventCount();
    run("sleep 75s");
    JobRun newest =
        JobRuns.of(state().serviceNamed("shop_nightly").orElseThrow())
            .orElseThrow()
            .getRunsList()
            .stream()
            .max(Comparator.comparingLong(run -> run.getScheduledAt().getSeconds()))
            .orElseThrow();
    assertEquals(
        List.of(due.getEpochSecond(), JobRun.State.SUCCEEDED),
        List.of(newest.getScheduledAt().getSeconds(), newest.getState()));
    StoredBackup backup = BackupCatalog.latest(state()).orElseThrow();
    assertTrue(
        backup.getTakenAt().getSeconds() >= due.getEpochSecond()
            && backup.getVolumes(0).hasSnapshot(),
        backup::toString);
  }

  private int stateBytes() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      ImageWriter.write(state(), bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.size();
  }

  private void renewCertificatesOf(SimWorkerHost host) {
    Clock clock =
        new Clock() {
          @Override
          public Instant now() {
            return YearTest.this.now();
          }

          @Override
          public long nanoTime() {
            return simulation.time().nanoTime();
          }
        };
    new RenewalSchedule(
            new IdentityHolder(issue(host), clock),
            () -> issue(host),
            _ -> {},
            _ -> {},
            simulation.time(),
            Runnable::run,
            clock,
            new Random(host.index())::nextDouble)
        .start();
  }

  private NodeIdentity issue(SimWorkerHost host) {
    KeyPair keys = PrivateKeys.generate(random);
    byte[] chain =
        authority.issue(
            CertificateRequest.create(keys, random),
            new PeerIdentity("swarm", NodeRole.MANAGER, host.nodeId().value()),
            Validity.DEFAULT,
            now(),
            random);
    simulation.submit(
        NodeAdmission.renew(
            host.nodeId(),
            NodeRole.MANAGER,
            FakeCertificateAuthority.issued(RootCA.getDefaultInstance()).toBuilder()
                .setRole(NodeRole.MANAGER)
                .setCertificate(ByteString.copyFrom(chain))
                .build()));
    renewals++;
    try {
      return NodeIdentity.of(authority.root(), chain, keys.getPrivate());
    } catch (CredentialException e) {
      throw new IllegalStateException(e);
    }
  }
}
