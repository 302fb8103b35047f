package dev.swarm.cli.daemon;

import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.cli.remedy.Remedy;
import dev.swarm.cli.remedy.Repairs;
import dev.swarm.core.model.User;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.testing.FreePorts;
import docker.swarmkit.v1.NodeRole;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Follows the remedies for certificates and tokens that expire. */
class CredentialRemedyTest extends NodeRemedyScenario {
  @Test
  @Repairs(ProblemKind.CERTIFICATE_INVALID)
  void expiredWorkerIsReadmitted() throws Exception {
    TestNode worker = stoppedWorkerWhoseCertificateExpiresIn(Duration.ofDays(-1));

    repair(remedy -> {
      remedy.obey("start its daemon", () -> start(worker));
      remedy.run();
      logInTo(worker);
      succeeds(
          lastOutput()
              .lines()
              .map(String::strip)
              .filter(line -> line.startsWith("swarm "))
              .findFirst()
              .orElseThrow()
              .substring("swarm ".length()));
    });
  }

  @Test
  @Repairs(ProblemKind.CERTIFICATE_NOT_RENEWED)
  void workerRenewsItsCertificateOnceItRuns() throws Exception {
    TestNode worker = stoppedWorkerWhoseCertificateExpiresIn(Duration.ofDays(2));

    repair(remedy -> remedy.obey("check its daemon log", () -> start(worker)));
  }

  @Test
  @Repairs(ProblemKind.ROOT_CA_EXPIRING)
  void rotationReplacesARootThatExpiresSoon() throws Exception {
    // A new root must be valid for a year.
    Instant created = Instant.now().minus(Duration.ofDays(20 * 365 - 400));
    CertificateAuthority old = CertificateAuthority.create(created, new SecureRandom());
    succeeds(
        "ca --rotate --ca-cert %s --ca-key %s"
            .formatted(
                Files.write(folder.resolve("ca.pem"), old.root().pem()),
                Files.write(folder.resolve("ca.key"), old.keyPem())));
    checkHealthIn(Duration.ofDays(340));

    repair(Remedy::run);
  }

  @Test
  @Repairs(ProblemKind.USER_EXPIRING)
  void renewedUserGetsANewCredential() throws Exception {
    succeeds("user enable --port " + FreePorts.port());
    succeeds("user create ann --role viewer --output " + folder.resolve("ann"));
    store(state -> {
      User user = state.table(StoredKinds.USERS).find("ann").orElseThrow();
      User.Renewal longAgo =
          new User.Renewal(state.at().minus(Duration.ofDays(80)), "", Instant.EPOCH);
      return new Change.Put<>(
          StoredKinds.USERS,
          new User(
              user.meta(),
              user.spec(),
              state.at().plus(Duration.ofDays(10)),
              user.keyDigest(),
              user.requestId(),
              Optional.of(longAgo)));
    });

    repair(remedy ->
        remedy
            .before("or remove")
            .completing("swarm user renew ann", "--output " + folder.resolve("renewed"))
            .run());
  }

  @Test
  @Repairs(ProblemKind.JOIN_TOKEN_EXPIRING)
  void tokenIsReplaced() throws Exception {
    succeeds("join-token create --expires 720h worker");
    checkHealthIn(Duration.ofDays(20));

    repair(Remedy::run);
  }

  private TestNode stoppedWorkerWhoseCertificateExpiresIn(Duration left) throws Exception {
    TestNode worker = nodes.joined("w1", manager, NodeRole.WORKER);
    expireCertificate(worker, left);
    return worker;
  }
}
