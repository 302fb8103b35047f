package dev.swarm.manager.report.health;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Promises;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.health.HealthReport;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.operation.image.ImageCopies;
import dev.swarm.core.report.event.ProblemEvents;
import dev.swarm.core.report.health.HealthCheckResult;
import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.core.report.health.HealthProbes;
import dev.swarm.core.report.health.HealthRules;
import dev.swarm.core.report.health.LogPosition;
import dev.swarm.core.report.health.ManagerHealth;
import dev.swarm.core.report.health.ManagerHealth.Answer;
import dev.swarm.core.report.health.ManagerHealth.Disk;
import dev.swarm.core.report.health.NodeHealth.Beat;
import dev.swarm.core.report.health.ObjectStates;
import dev.swarm.core.report.health.RaftObservations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.CheckManagerRequest;
import dev.swarm.v1.CheckManagerResponse;
import dev.swarm.v1.ClusterCheckupGrpc;
import dev.swarm.v1.HostReport;
import dev.swarm.v1.ListBeatsRequest;
import dev.swarm.v1.ListBeatsResponse;
import dev.swarm.v1.ManagerCheckupGrpc;
import dev.swarm.v1.NodeBeat;
import dev.swarm.v1.StateReport;
import dev.swarm.v1.Trial;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds the report of {@code swarm health}. It asks every manager for a self-check, and the leader
 * for the nodes' last heartbeats. Completes even without a leader: these calls time out after 5 s,
 * and this manager's own check after about 8 s. Thread-safe.
 */
public final class Checkup {
  private static final long ANSWER_MILLIS_MAX = 5000;
  private static final Duration PROBES_REFRESH = Duration.ofSeconds(10);

  /** Outlasts the period of the leader's own checks. */
  private static final Duration PROBES_VALID_FOR = ProblemEvents.PERIOD.plusSeconds(30);

  private record Probed(HealthProbes answers, long atNanos) {}

  private final ReplicatedLog log;
  private final Supplier<Snapshot> state;
  private final String self;
  private final OwnCheckup own;
  private final Supplier<ImageCopies> images;
  private final Supplier<List<LogPosition>> knownLogs;
  private final Function<Peer, ManagedChannel> dial;
  private final Channel leader;
  private final Clock clock;
  private final Executor blocking;
  private final Promises promises = new Promises();
  private @Nullable CompletableFuture<HealthCheckResult> inProgress;
  private volatile Optional<HealthCheckResult> last = Optional.empty();
  private volatile Optional<Probed> probed = Optional.empty();

  /**
   * Creates a health checker on the manager with node ID {@code self}.
   *
   * @param images asks the managers for their copies of the pushed images; may block
   * @param knownLogs the logs of this manager and of the candidates that ask for its vote
   * @param dial opens a channel to another manager; this class shuts it down
   * @param blocking runs blocking work, one thread per task
   */
  public Checkup(
      ReplicatedLog log,
      Supplier<Snapshot> state,
      String self,
      OwnCheckup own,
      Supplier<ImageCopies> images,
      Supplier<List<LogPosition>> knownLogs,
      Function<Peer, ManagedChannel> dial,
      Channel leader,
      Clock clock,
      Executor blocking) {
    this.log = log;
    this.state = state;
    this.self = self;
    this.own = own;
    this.images = images;
    this.knownLogs = knownLogs;
    this.dial = dial;
    this.leader = leader;
    this.clock = clock;
    this.blocking = blocking;
  }

  /** Returns a fresh report. */
  public CompletionStage<HealthReport> report() {
    return check().thenApply(HealthCheckResult::report);
  }

  /** Like {@link #report}, with the details of the problems. */
  public CompletionStage<Diagnosis> diagnose() {
    return check().thenApply(HealthCheckResult::diagnosis);
  }

  /** Checks the cluster's health. Concurrent callers share one check. */
  public synchronized CompletionStage<HealthCheckResult> check() {
    CompletableFuture<HealthCheckResult> running = inProgress;
    if (running == null || running.isDone()) {
      running = begin();
      inProgress = running;
    }
    return promises.follow(running);
  }

  private CompletableFuture<HealthCheckResult> begin() {
    try {
      return CompletableFuture.supplyAsync(this::examine, blocking);
    } catch (RejectedExecutionException e) {
      return new CompletableFuture<>(); // The manager is stopping; close() fails the waiting
      // callers.
    }
  }

  /** Fails all pending and future report requests with {@code why}. */
  public void close(Throwable why) {
    promises.close(why);
  }

  /** Returns the most recent report, if any. Never blocks. */
  public Optional<HealthReport> last() {
    return last.map(HealthCheckResult::report);
  }

  public Optional<Diagnosis> lastDiagnosis() {
    return last.map(HealthCheckResult::diagnosis);
  }

  /** Applies the health rules to {@code now}, with the managers' last answers. Never blocks. */
  public StateReport states(Snapshot now, Instant at) {
    return ObjectStates.of(now, at, probesWithin(PROBES_VALID_FOR).orElse(HealthProbes.NONE), last);
  }

  /** Starts a check, unless the managers have answered one just now. */
  public void refreshProbes() {
    if (probesWithin(PROBES_REFRESH).isEmpty()) {
      var _ = check();
    }
  }

  private Optional<HealthProbes> probesWithin(Duration age) {
    return probed
        .filter(latest -> clock.nanoTime() - latest.atNanos() < age.toNanos())
        .map(Probed::answers);
  }

  private HealthCheckResult examine() {
    Instant began = clock.now();
    CompletableFuture<Optional<ListBeatsResponse>> leaderResponse =
        CompletableFuture.supplyAsync(this::askLeader, blocking);
    Findings findings = new Findings();
    List<CompletableFuture<ManagerHealth>> asked =
        log.peers().stream()
            .map(peer -> CompletableFuture.supplyAsync(() -> ask(peer, findings), blocking))
            .toList();
    ImageCopies copies = images.get();
    List<ManagerHealth> managers =
        asked.stream()
            .map(CompletableFuture::join)
            .sorted(Comparator.comparing(ManagerHealth::name).thenComparing(ManagerHealth::id))
            .toList();
    Optional<ListBeatsResponse> response = leaderResponse.join();
    findings.logs.addAll(knownLogs.get());
    HealthProbes answers =
        new HealthProbes(
            began,
            managers,
            response.map(Checkup::heartbeats),
            response.<List<String>>map(ListBeatsResponse::getSetAsideList).orElse(List.of()),
            copies,
            List.copyOf(findings.foreignHosts),
            findings.raft(),
            response.map(Checkup::hosts).orElse(Map.of()));
    Snapshot now = state.get();
    HealthFacts facts = answers.facts(now, clock.now().truncatedTo(ChronoUnit.MILLIS));
    var result = new HealthCheckResult(facts, HealthRules.diagnose(facts, now, answers, last));
    // The answers during an election say nothing about the managers after it.
    boolean quorum = result.report().status() != HealthReport.Status.NO_QUORUM;
    probed = quorum ? Optional.of(new Probed(answers, clock.nanoTime())) : Optional.empty();
    last = Optional.of(result);
    return result;
  }

  private Optional<ListBeatsResponse> askLeader() {
    try {
      return Optional.of(
          ClusterCheckupGrpc.newBlockingStub(leader)
              .withDeadlineAfter(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS)
              .listBeats(ListBeatsRequest.getDefaultInstance()));
    } catch (StatusRuntimeException unreachable) {
      return Optional.empty(); // The managers' own check results give the reason.
    }
  }

  private static Map<NodeId, Beat> heartbeats(ListBeatsResponse response) {
    Map<NodeId, Beat> heartbeats = new HashMap<>();
    for (NodeBeat heartbeat : response.getBeatsList()) {
      Optional<Duration> ahead =
          heartbeat.getTellsTime()
              ? Optional.of(Duration.ofMillis(heartbeat.getClockAheadMillis()))
              : Optional.empty();
      heartbeats.put(
          new NodeId(heartbeat.getNodeId()),
          new Beat(Duration.ofMillis(heartbeat.getAgoMillis()), ahead, heartbeat.getCopiesList()));
    }
    return heartbeats;
  }

  private static Map<NodeId, HostReport> hosts(ListBeatsResponse response) {
    return response.getBeatsList().stream()
        .collect(
            Collectors.toMap(heartbeat -> new NodeId(heartbeat.getNodeId()), NodeBeat::getHost));
  }

  /** Collects what the managers' answers say beside their own health. Thread-safe. */
  private static final class Findings {
    final Set<String> foreignHosts = new ConcurrentSkipListSet<>();
    final Set<String> refusingVoters = new ConcurrentSkipListSet<>();
    final Set<String> rivalLeaders = new ConcurrentSkipListSet<>();
    final List<LogPosition> logs = new CopyOnWriteArrayList<>();

    void add(Peer peer, CheckManagerResponse response) {
      foreignHosts.addAll(response.getForeignHostsList());
      rivalLeaders.addAll(response.getRivalLeadersList());
      if (response.getLastLogTerm() > 0) {
        logs.add(
            new LogPosition(
                peer.id(), peer.address(), response.getLastLogTerm(), response.getLastLogIndex()));
      }
    }

    RaftObservations raft() {
      return new RaftObservations(
          List.copyOf(logs), List.copyOf(refusingVoters), List.copyOf(rivalLeaders));
    }
  }

  private ManagerHealth ask(Peer peer, Findings findings) {
    try {
      CheckManagerResponse response = request(peer);
      findings.add(peer, response);
      return healthOf(peer, Optional.of(answer(response)), "");
    } catch (StatusRuntimeException e) {
      String why = HealthCheckErrorClassifier.of(e);
      if (e.getStatus().getCode() == Status.Code.PERMISSION_DENIED) {
        // It also refuses this manager's Raft calls, so it does not count for the quorum.
        findings.refusingVoters.add(peer.id());
        return healthOf(peer, Optional.empty(), why);
      }
      ManagerHealth.Trial refused = new ManagerHealth.Trial(Duration.ZERO, why);
      return HealthCheckErrorClassifier.isUnreachable(e)
          ? healthOf(peer, Optional.empty(), why)
          : healthOf(peer, Optional.of(new Answer(refused, refused, Disk.NONE)), "");
    }
  }

  private CheckManagerResponse request(Peer peer) {
    if (peer.id().equals(self)) {
      return own.check().toCompletableFuture().join();
    }
    ManagedChannel channel = dial.apply(peer);
    try {
      return ManagerCheckupGrpc.newBlockingStub(channel)
          .withDeadlineAfter(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS)
          .checkManager(CheckManagerRequest.getDefaultInstance());
    } finally {
      channel.shutdownNow();
    }
  }

  private ManagerHealth healthOf(Peer peer, Optional<Answer> answer, String noAnswerReason) {
    return new ManagerHealth(
        peer.id(),
        state.get().nodes().find(new NodeId(peer.id())).map(Node::name).orElse(peer.id()),
        peer.address(),
        peer.id().equals(log.leadership().leaderId()),
        answer,
        noAnswerReason);
  }

  private static Answer answer(CheckManagerResponse response) {
    return new Answer(
        trial(response.getRead()),
        trial(response.getCommit()),
        new Disk(response.getDiskFreeBytes(), response.getDiskSizeBytes(), response.getLogBytes()));
  }

  private static ManagerHealth.Trial trial(Trial wire) {
    return new ManagerHealth.Trial(
        Duration.of(wire.getTookMicros(), ChronoUnit.MICROS), wire.getFailure());
  }
}
