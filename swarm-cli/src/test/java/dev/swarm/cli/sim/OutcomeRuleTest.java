package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import dev.swarm.cli.sim.outcome.BackupFailure;
import dev.swarm.cli.sim.outcome.Container;
import dev.swarm.cli.sim.outcome.Container.End;
import dev.swarm.cli.sim.outcome.Notification;
import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.cli.sim.outcome.OutcomeRule;
import dev.swarm.cli.sim.outcome.RunHistory;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.TaskChange;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.UpdateNodeResponse;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests each rule on written histories: one that keeps it, and a similar one that breaks it. */
class OutcomeRuleTest {
  private final RunHistory history = new RunHistory();
  private Duration now = Duration.ZERO;

  /** Events are 20 s apart. */
  private Duration later() {
    now = now.plusSeconds(20);
    return now;
  }

  private Operation begin(String line, Message... messages) {
    Operation operation = history.begin(ScriptLine.of(line), later());
    Stream.of(messages).forEach(operation::exchanged);
    return operation;
  }

  private void run(String line, Message... messages) {
    begin(line, messages).end(Result.SUCCEEDED, later());
  }

  /** The image names the service, and the service {@code job} is a job. */
  private Container start(String image, int slot, String host) {
    String service = image.split(":")[0];
    Task.Builder task =
        Task.newBuilder()
            .setId(image + "." + slot)
            .setServiceId(service)
            .setSlot(slot)
            .setNodeId(host);
    task.getServiceAnnotationsBuilder().setName(service);
    task.getSpecBuilder().getContainerBuilder().setImage(image);
    if (service.equals("job")) {
      task.getJobIterationBuilder().setIndex(1);
    }
    Container container = history.started(task.build(), host, later(), now);
    container.becameHealthy(now);
    return container;
  }

  private static UpdateServiceRequest twoReplicas(String image, int canaries) {
    UpdateServiceRequest.Builder request = UpdateServiceRequest.newBuilder();
    request
        .getSpecBuilder()
        .getAnnotationsBuilder()
        .setName("web")
        .putLabels("dev.swarm.update-canary", Integer.toString(canaries));
    request.getSpecBuilder().getReplicatedBuilder().setReplicas(2);
    request.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage(image);
    return request.build();
  }

  private void expect(OutcomeRule rule, boolean broken) {
    List<String> found = rule.violations(history).toList();
    assertEquals(broken, !found.isEmpty(), found::toString);
  }

  @ParameterizedTest
  @CsvSource({
    "11, host-0, volume data stays on host-0, false",
    "11, host-0, volume data stays on host-2, true",
    "11, host-0, volume files stays on host-0, true",
    "11, host-0, volume data-2 stays on host-0, true",
    "11, host-0, '', true",
    "12, host-0, volume data stays on host-0, true",
    "12, --leave-volumes host-0, '', false",
    "12, --leave-volumes host-2, volume data stays on host-0, true"
  })
  void dataIsLeftBehindOnlyWithConsentAndHealthMustNoticeALoss(
      int level, String arguments, String warning, boolean broken) {
    history.showedLevel(level, now);
    Container db = start("db:0", 1, "host-0");
    history.wrote(db, "data", later());
    db.end(End.STOPPED, later());
    Operation drain = begin("swarm node drain " + arguments);
    drain.noteWarnings(UpdateNodeResponse.newBuilder().addWarnings(warning).build());
    drain.end(Result.SUCCEEDED, later());
    start("db:0", 1, "host-1").read("data", Set.of());
    run("swarm health");
    expect(OutcomeRule.DATA, broken);
    expect(OutcomeRule.TRUTH, broken);
  }

  @ParameterizedTest
  @CsvSource({"web:1, false", "web:0, true"})
  void successNeedsEveryReplicaOfTheRequestedVersion(String second, boolean broken) {
    start("web:1", 1, "host-0");
    start(second, 2, "host-0");
    run("swarm service update web", twoReplicas("web:1", 0));
    expect(OutcomeRule.TRUTH, broken);
  }

  @ParameterizedTest
  @CsvSource({"web:0.1, false", "other, true"})
  void predictionMustListTheTasksThatStop(String listed, boolean broken) {
    Container web = start("web:0", 1, "host-0");
    run("idle");
    run(
        "swarm whatif --drain=host-0",
        Prediction.newBuilder().addChanges(TaskChange.newBuilder().setTaskId(listed)).build());
    run("swarm node drain host-0");
    web.end(End.STOPPED, now);
    run("idle");
    expect(OutcomeRule.TRUTH, broken);
  }

  @ParameterizedTest
  @CsvSource({"FAILED, true, false", "FAILED, false, true", "REFUSED, true, true"})
  void unsuccessfulCommandMustLeaveItsTasksRunning(
      Result result, boolean restarted, boolean broken) {
    Container db = start("db:0", 1, "host-0");
    run("idle");
    begin("swarm volume move data host-1").end(result, later());
    db.end(End.STOPPED, now);
    if (restarted) {
      start("db:0", 1, "host-0");
    }
    run("idle");
    expect(OutcomeRule.NO_HARM, broken);
  }

  @ParameterizedTest
  @CsvSource({"promote, false", "resume, true"})
  void onlyAPromotionLetsAVersionSpread(String command, boolean broken) {
    start("web:0", 1, "host-0");
    run("swarm service update web", twoReplicas("web:1", 1));
    start("web:1", 3, "host-0");
    run("swarm service " + command + " web");
    start("web:1", 2, "host-0");
    expect(OutcomeRule.NO_HARM, broken);
  }

  @ParameterizedTest
  @CsvSource({
    "web:0, STOPPED, 6, true",
    "web:0, STOPPED, 24, false",
    "job:0, COMPLETED, 24, true",
    "job:0, STOPPED, 24, true",
    "job:0, CRASHED, 24, false",
    "job:0, COMPLETED, 60, false"
  })
  void briefOutageReplacesOnlyATaskWhoseReplacementTookOverMeanwhile(
      String image, End end, int outageSeconds, boolean broken) {
    Container first = start(image, 1, "host-0");
    begin("fault partition host-0").end(Result.ACCEPTED, now.plusSeconds(outageSeconds));
    start(image, 1, "host-1");
    first.end(end, later());
    expect(OutcomeRule.ONCE, broken);
  }

  @ParameterizedTest
  @CsvSource({"20, true", "100, false"})
  void briefOutageMustCauseNoAlert(int seconds, boolean broken) {
    run("swarm alert add --after=60s ops http://receiver/ok");
    begin("fault crash host-0").end(Result.ACCEPTED, now.plusSeconds(seconds));
    history.received(new Notification("ops", "NodeDown", "node/host-0", false, false, later()));
    expect(OutcomeRule.ALERTS, broken);
  }

  @ParameterizedTest
  @CsvSource({
    "data, VolumeBackupFailed, volume/data, 60, false",
    "data, VolumeBackupFailed, volume/files, 60, true",
    "data, VolumeBackupFailed, volume/data, -1, true",
    "data, VolumeBackupFailed, volume/data, 200, true",
    "data, BackupFailed, swarm, 60, true",
    "'', BackupFailed, swarm, 60, false",
    "'', BackupDamaged, swarm, 60, true"
  })
  void failedBackupJobExplainsOnlyATimelyAlertAboutItsObject(
      String volume, String kind, String object, int secondsLater, boolean broken) {
    run("swarm alert add --after=60s ops http://receiver/ok");
    start("web:0", 1, "host-0").end(End.CRASHED, later());
    history.backupFailed(
        new BackupFailure(volume.isEmpty() ? List.of() : List.of(volume), later()));
    history.received(
        new Notification("ops", kind, object, false, false, now.plusSeconds(secondsLater)));
    expect(OutcomeRule.ALERTS, broken);
  }

  @ParameterizedTest
  @CsvSource({
    "NodeDown, node/host-0, 70, false",
    "NodeDown, node/host-1, 70, true",
    "NodeDown, node/host-0, -1, true",
    "NodeDown, node/host-0, 300, true",
    "ServiceCrashLooping, service/web, -1, false",
    "ServiceCrashLooping, service/db, -1, true",
    "Test, swarm, 70, true"
  })
  void faultExplainsNoEarlierOrUnrelatedAlert(
      String kind, String object, int secondsLater, boolean broken) {
    run("swarm alert add --after=60s ops http://receiver/ok");
    start("web:0", 1, "host-0").end(End.CRASHED, later());
    begin("fault crash host-0").end(Result.ACCEPTED, now.plusSeconds(100));
    history.received(
        new Notification("ops", kind, object, false, false, now.plusSeconds(secondsLater)));
    expect(OutcomeRule.ALERTS, broken);
  }
}
