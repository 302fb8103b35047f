package dev.swarm.cli.e2e.differential;

import static dev.swarm.cli.e2e.differential.GeneratedSidecar.OWNER;
import static dev.swarm.cli.e2e.differential.GeneratedSidecar.SIDECAR;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.Poller;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The steps that concern a project's {@link GeneratedSidecar}. */
record SidecarSteps(GeneratedSidecar services, ProjectPair pair, Comparison comparison) {
  /** Writes to the volumes first, which the new owner and a borrower must both show. */
  void changeOwner() throws IOException {
    inOwners("for d in /named /cache; do echo lent data >$d/lent; done");
    services.changeOwner();
    pair.up("change the sidecar's owner");
    comparison.cover(Situation.SHARED_NETWORK, SIDECAR + "#1: shares net with " + OWNER);
    comparison.cover(Situation.SHARED_PROCESSES, SIDECAR + "#1: shares pid with " + OWNER);
    comparison.cover(Situation.SHARED_IPC, SIDECAR + "#1: shares ipc with " + OWNER);
    comparison.cover(Situation.VOLUMES_FROM, SIDECAR + "#1: /cache/lent begins with lent data");
    comparison.cover(Situation.FIXED_ADDRESS, services.address() + " is " + OWNER);
    comparison.cover(Situation.POST_START, "hook second as 1000 in /tmp");
  }

  void changeSidecar() throws IOException {
    Optional<Container> owner = pair.subject().first(OWNER);
    services.changeSidecar();
    pair.up("change the sidecar");
    assertEquals(owner, pair.subject().first(OWNER), "the sidecar's update replaced its owner");
  }

  /** The reference does not crash. It shows the state to which the subject must return. */
  void crashOwner() {
    comparison.note("crash the sidecar's owner in the subject");
    ProjectSite subject = pair.subject();
    Container owner = subject.first(OWNER).orElseThrow();
    Container sidecar = subject.first(SIDECAR).orElseThrow();
    var _ = owner.sh("echo >/dev/shm/crash");
    Poller.await(
        "the owner and its sidecar have ended",
        Comparison.SETTLING,
        () -> {
          List<Container> running = subject.containers();
          return !running.contains(owner) && !(services.joinsOwner() && running.contains(sidecar));
        });
    pair.compare();
    comparison.cover(Situation.CRASH_OF_OWNER, SIDECAR + "#1: shares");
  }

  void stopOwner() {
    inOwners("echo last words >" + GeneratedSidecar.LAST_WORDS);
    pair.compose(List.of("stop", SIDECAR, OWNER));
    pair.compose(List.of("start"));
    comparison.cover(Situation.PRE_STOP, "/named/stopped begins with last words");
  }

  private void inOwners(String script) {
    comparison.note("in " + OWNER + ": " + script);
    pair.sites().forEach(site -> site.first(OWNER).orElseThrow().sh(script).ok());
  }
}
