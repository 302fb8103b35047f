package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.remedy.Follows;
import dev.swarm.cli.remedy.Remedy;
import dev.swarm.cli.remedy.Repairs;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeCondition.Kind;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.worker.engine.EngineOffer;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Follows the remedies for what a node reports about itself. The simulation has no operating
 * system, so a test ends the cause when the remedy has named it.
 */
class NodeConditionRemedyTest extends SimRemedyScenario {
  private boolean copyRuns = true;

  @Test
  @Repairs(ProblemKind.NODE_NETWORK_FAILED)
  void repairedNetworkConfigurationEndsTheProblem() throws Exception {
    repairOnTheNode(Kind.NETWORK_FAILED, "nft not found", "fix the cause");
  }

  @Test
  @Repairs(ProblemKind.RECONCILER_BLOCKED)
  void timeoutEndsABlockedReconciler() throws Exception {
    repairOnTheNode(Kind.RECONCILER_BLOCKED, "services", "give that wait a timeout");
  }

  @Test
  @Repairs(ProblemKind.RECONCILER_FAILING)
  void repairedReconcilerEndsTheProblem() throws Exception {
    repairOnTheNode(Kind.RECONCILER_FAILING, "services", "fix the cause");
  }

  @Test
  @Repairs(ProblemKind.ROLE_LISTENER_FAILING)
  void repairedRoleListenerEndsTheProblem() throws Exception {
    repairOnTheNode(Kind.ROLE_LISTENER_FAILING, "", "fix the cause");
  }

  @Test
  @Repairs(ProblemKind.TASK_IGNORES_STOP)
  void restartEndsATaskThatIgnoresItsStop() throws Exception {
    repairOnTheNode(Kind.TASK_IGNORES_STOP, "outbox.1.abc", "restart the application on that node");
  }

  @Test
  @Repairs(ProblemKind.SERVER_CERTIFICATE_EXPIRING)
  void replacedCertificateEndsTheProblem() throws Exception {
    repairOnTheNode(Kind.SERVER_CERTIFICATE_EXPIRING, "/etc/swarm/cert.pem", "replace the file");
  }

  @Test
  @Repairs(ProblemKind.OTHER_WRITER)
  void stoppingTheOtherWriterEndsTheProblem() throws Exception {
    repairOnTheNode(
        Kind.OTHER_WRITER, "container old can write volume data", "stop it with 'docker stop'");
  }

  @Test
  @Repairs(ProblemKind.TASK_PAUSED)
  void resumingAPausedContainerEndsTheProblem() throws Exception {
    repairOnTheNode(Kind.TASK_PAUSED, "db", "resume it with 'docker unpause'");
  }

  @Test
  @Repairs(ProblemKind.ENGINE_DOWN)
  void startedEngineKeepsItsTasksAndData() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted(""));
          SimWorkerHost host = dataHost();
          host.engine().setDefect(EngineOffer::away);
          repair(remedy -> remedy.obey("systemctl status docker", () -> heal(host)));
        });
  }

  @Test
  @Repairs(ProblemKind.ENGINE_DISK_LOW)
  void imagesArePrunedOnTheFullNode() {
    simulate(
        "",
        () -> {
          report(host(1), Kind.LOW_DISK, "/var/lib/docker");
          emulate(
              "image prune",
              command ->
                  heal(
                      simulation
                          .host(new NodeId(command.arguments().flags().text("node")))
                          .orElseThrow()));
          repair(Remedy::run);
        });
  }

  @Test
  @Repairs(ProblemKind.OVERLAY_PATH_FAILED)
  void openedPortEndsAFailedPath() {
    simulate(
        "",
        () -> {
          host(0).blockOverlayPath(host(1));
          repair(remedy -> remedy.obey("allow UDP port 4789", host(0)::unblockOverlayPath));
        });
  }

  @Test
  @Repairs(ProblemKind.NODE_ISOLATED)
  @Follows("DataPathRule: decide on a manager")
  void encryptionAdmitsANodeWithAPublicAddress() {
    simulate(
        "--networks",
        () -> {
          run("swarm update --data-path-encryption=private-only\nidle");
          host(0).setDataPathAddress("203.0.113.1");
          repair(Remedy::run);
        });
  }

  @Test
  @Repairs(ProblemKind.OVERLAY_UNENCRYPTED)
  void upgradedSwarmWithAPublicAddressTurnsEncryptionOn() {
    simulate(
        "--networks",
        () -> {
          host(0).setDataPathAddress("203.0.113.1");
          repair(Remedy::run);
        });
  }

  @Test
  @Repairs(ProblemKind.HOST_MEMORY_LOW)
  void freedMemoryEndsAShortage() {
    simulate(
        "",
        () -> {
          host(0).setAvailableMemory(5);
          repair(remedy -> {
            remedy.run();
            remedy.obey("stop other programs", () -> host(0).setAvailableMemory(50));
          });
        });
  }

  @Test
  @Repairs(ProblemKind.NODE_ADDRESS_GONE)
  void newAdvertiseAddressEndsTheProblem() {
    changeAddressAfter(Kind.ADDRESS_GONE);
  }

  private void changeAddressAfter(Kind condition) {
    simulate(
        "",
        () -> {
          report(host(0), condition, "192.0.2.7");
          emulate(
              "update",
              command -> {
                assertEquals(List.of("--advertise-addr=" + host(0).address()), command.flags());
                heal(host(0));
              });
          repair(remedy -> remedy.with("ADDRESS", host(0).address()).run());
        });
  }

  @Test
  @Repairs(ProblemKind.ADDRESS_NOT_LOCAL)
  void localAdvertiseAddressEndsTheAdvice() {
    changeAddressAfter(Kind.ADDRESS_NOT_LOCAL);
  }

  @Test
  @Repairs(ProblemKind.LEGACY_NETWORK)
  void drainAndActivationKeepTheData() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted(""));
          SimWorkerHost host = dataHost();
          report(host, Kind.LEGACY_NETWORK, "blue");
          repair(remedy -> {
            remedy.before("disconnect").run();
            assertEquals(Set.of(), host.engine().running());
            heal(host); // the daemon replaces a network that no container uses
            remedy.from("disconnect").run();
          });
        });
  }

  @Test
  @Repairs(ProblemKind.NODE_CLONED)
  void copyThatLeavesIsForgotten() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted(""));
          registerCopy(dataHost());
          emulate("leave", _ -> copyRuns = false);
          repair(Remedy::run);
        });
  }

  private void repairOnTheNode(Kind kind, String detail, String words) {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted(""));
          SimWorkerHost host = dataHost();
          report(host, kind, detail);
          repair(remedy -> remedy.obey(words, () -> heal(host)));
        });
  }

  private static void report(SimWorkerHost host, Kind kind, String detail) {
    host.engine()
        .setDefect(offer -> offer.withConditions(List.of(new NodeCondition(kind, detail))));
  }

  private static void heal(SimWorkerHost host) {
    host.engine().setDefect(UnaryOperator.identity());
  }

  /** Lets another machine try to register as the host's node every second. */
  private void registerCopy(SimWorkerHost original) {
    if (!copyRuns) {
      return;
    }
    SessionRequest.Builder request = SessionRequest.newBuilder().setMachine("copy");
    request.getDescriptionBuilder().setHostname(original.toString());
    var _ =
        simulation
            .leader()
            .orElseThrow()
            .dispatcher()
            .session(
                original.nodeId(),
                "10.0.0.99",
                request.build(),
                new StreamReceiver<>() {
                  @Override
                  public void next(SessionMessage message) {
                    simulation.reportViolation("the copy has a session");
                  }

                  @Override
                  public void closed(String cause) {}
                });
    simulation.time().after(Duration.ofSeconds(1), () -> registerCopy(original));
  }
}
