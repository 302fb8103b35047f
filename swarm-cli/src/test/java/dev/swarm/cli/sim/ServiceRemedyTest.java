package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.remedy.Remedy;
import dev.swarm.cli.remedy.Repairs;
import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ReadOnlySocket;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.store.Change;
import dev.swarm.worker.engine.EngineOffer;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Follows the remedies for services and jobs. */
class ServiceRemedyTest extends SimRemedyScenario {
  private static final String NIGHTLY_JOB =
      "swarm service create --name=job --mode=replicated-job --schedule=@daily"
          + " --restart-condition=none job:0 %s &\n"
          + "idle\n";

  @Test
  @Repairs(ProblemKind.SERVICE_CRASH_LOOPING)
  void updateEndsACrashLoop() {
    simulate(
        "",
        () -> {
          run("swarm service create --name=web web:0 crash &");
          repair(remedy -> {
            remedy.run();
            remedy.obey("update or roll back", () -> run("swarm service update --args=serve web"));
          });
        });
  }

  @Test
  @Repairs(ProblemKind.SERVICE_BELOW_REPLICAS)
  void forcedUpdateReplacesATaskThatDoesNotRestart() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted("--restart-condition=none"));
          run("fault power-off --for=2s " + dataHost());
          repair(Remedy::run);
        });
  }

  @Test
  @Repairs(ProblemKind.SOCKET_UNRESTRICTED)
  void labelRestrictsTheSocketOfAServiceFromAnEarlierRelease() {
    simulate(
        "",
        () -> {
          simulation
              .hosts()
              .forEach(host -> host.engine().setDefect(ServiceRemedyTest::withSocket));
          run(
              "swarm service create --name=web"
                  + " --mount=type=bind,source=/run/docker.sock,target=/docker.sock web:0 serve\n"
                  + "idle");
          Service web = state().serviceNamed("web").orElseThrow();
          ServiceSpec.Builder spec = web.spec().toBuilder();
          spec.getAnnotationsBuilder().putLabels("dev.swarm.sokcet", "read-only");
          // No request could store this spec any more.
          simulation.acknowledged().forgetServices();
          apply(
              List.of(
                  new Change.PutService(
                      web.withSpec(
                          spec.build(), web.endpoint(), web.specVersion(), web.previous()))));
          repair(Remedy::run);
        });
  }

  @Test
  @Repairs(ProblemKind.SERVICE_TOO_LARGE)
  void scaleDownCorrectsAJobFromAnEarlierRelease() {
    simulate(
        "--manager-machines",
        () -> {
          run(NIGHTLY_JOB.formatted("finish"));
          assertEquals(
              Operation.Result.REFUSED,
              attempt("swarm service update --replicas=1000000 job").result());
          Service job = state().serviceNamed("job").orElseThrow();
          ServiceSpec.Builder spec = job.spec().toBuilder();
          spec.getReplicatedJobBuilder().setTotalCompletions(1_000_000);
          simulation.acknowledged().forgetServices();
          apply(
              List.of(
                  new Change.PutService(
                      job.withSpec(spec.build(), job.endpoint(), job.specVersion(), job.previous())
                          .withJob(job.job().orElseThrow()))));
          repair(remedy -> remedy.with("REPLICAS", 1).run());
        });
  }

  private static EngineOffer withSocket(EngineOffer offer) {
    return new EngineOffer(
        offer.platform(),
        offer.resources(),
        offer.engine().toBuilder().addPlugins(ReadOnlySocket.PLUGIN).build());
  }

  @Test
  @Repairs(ProblemKind.UPDATE_PAUSED)
  void rollbackEndsAPausedUpdate() {
    simulate(
        "",
        () -> {
          run(
              DATABASE.formatted("--update-failure-action=pause")
                  + "swarm service update --image=db:1 --args=crash db");
          repair(remedy -> {
            remedy.before("then fix it").run();
            remedy.from("or run").run();
          });
        });
  }

  @Test
  @Repairs(ProblemKind.TASKS_PENDING)
  void smallerReservationLetsTheTaskStart() {
    simulate(
        "",
        () -> {
          run("swarm service create --name=web --reserve-cpu=64 web:0 serve &\nsleep 5s");
          repair(remedy -> remedy.completing("swarm service update", "--reserve-cpu 1 web").run());
        });
  }

  @Test
  @Repairs(ProblemKind.TASK_STUCK)
  void killedContainerIsReplaced() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted(""));
          SimEngine engine = dataHost().engine();
          engine.ignoreStops();
          run("swarm service update --image=db:1 db &");
          repair(remedy -> remedy.obey("end the task's container", engine::killContainers));
        });
  }

  @Test
  @Repairs(ProblemKind.RUN_FAILED)
  void successfulRunEndsAFailedOne() {
    simulate(
        "",
        () -> {
          run(NIGHTLY_JOB.formatted("crash") + "swarm service run job");
          repair(remedy -> {
            run("swarm service update --args=finish job");
            remedy.run();
          });
        });
  }

  @Test
  @Repairs(ProblemKind.RUN_FAILED)
  void removalEndsTheFailureOfAJobWithoutASchedule() {
    simulate(
        "",
        () -> {
          run(NIGHTLY_JOB.replace(" --schedule=@daily", "").formatted("crash"));
          repair(remedy -> remedy.from("remove it").run());
        });
  }

  @Test
  @Repairs(ProblemKind.RUN_MISSED)
  void manualRunMakesUpForAMissedOne() {
    simulate(
        "",
        () -> {
          run(NIGHTLY_JOB.formatted("finish"));
          leap(Duration.ofHours(36));
          run("fault election");
          repair(Remedy::run);
        });
  }

  @Test
  @Repairs(ProblemKind.DECLARATION_NOT_APPLIED)
  void oneVersionOnAllCopiesAppliesItsDeclaration() {
    simulate(
        "--applications",
        () -> {
          run(
"""
client declare app 1 1 1
idle
fault restart --for=1s --version=2 host-0
sleep 5s
client declare app 2 2 1
idle
""");
          leap(Duration.ofHours(2));
          repair(remedy ->
              remedy.obey(
                  "deploy one version to all copies",
                  () -> run("fault restart --for=1s --version=2 host-1")));
        });
  }
}
