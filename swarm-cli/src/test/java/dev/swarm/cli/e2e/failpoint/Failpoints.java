package dev.swarm.cli.e2e.failpoint;

import dev.swarm.cli.e2e.failpoint.Interruption.Fault;
import dev.swarm.v1.RaftMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/** Lists the interruptions that an action allows while it runs, and injects the planned one. */
final class Failpoints {
  /**
   * Periodic calls, subscriptions, and the calls of the checks. They change nothing that is stored.
   */
  private static final Pattern BACKGROUND =
      Pattern.compile(
          "Heartbeats?|Assignments|List.*|Get(Node|Config|Cluster|Continuity)|ReadIndex|CheckManager|ConfirmRead|CommitNothing|TellFeatureLevel");

  /** A manager only forwards its other calls, or answers them for nodes that do not change. */
  private static final Pattern BETWEEN_MANAGERS =
      Pattern.compile("AppendEntries.*|InstallSnapshot|RequestVote|StartLeaderElection|Check");

  /** Further occurrences of a step are retries, or more of the same. */
  private static final int OCCURRENCES_MAX = 2;

  private static final int LARGE_BATCH_BYTES = 1 << 20;

  /** Lets the leader's followers store an entry first, and a follower apply what it has stored. */
  private static final Duration SLOW_STEP = Duration.ofMillis(150);

  private final TrialSwarm swarm;
  private final Map<String, Integer> occurrences = new HashMap<>();
  private final Set<Interruption> possible = new LinkedHashSet<>();
  private final CompletableFuture<Interruption> injected = new CompletableFuture<>();
  private Optional<Interruption> planned = Optional.empty();
  private volatile List<Machine> changing = List.of();
  private volatile @Nullable Machine leader;
  private volatile Runnable onVoterChange = () -> {};

  Failpoints(TrialSwarm swarm) {
    this.swarm = swarm;
  }

  synchronized void arm(
      List<Machine> changing, Optional<Interruption> planned, Runnable onVoterChange) {
    this.planned = planned;
    this.onVoterChange = onVoterChange;
    leader = swarm.leader().orElse(changing.getFirst());
    this.changing = changing;
  }

  /** Returns the interruptions that were possible until now, or until the injection. */
  synchronized List<Interruption> disarm() {
    changing = List.of();
    return List.copyOf(possible);
  }

  CompletableFuture<Interruption> injected() {
    return injected;
  }

  /** No other machine can observe a write, so only the writer's crash makes a new case. */
  void wrote(Machine writer, String write) {
    if (changing.contains(writer) || writer == leader) {
      reach(
          writer + " " + write,
          point -> List.of(new Interruption(point, Fault.CRASH, writer.name)));
    }
  }

  /** A follower's appends are the failpoints of AppendEntries. */
  void appending(Machine writer, LogEntryProto entry) {
    if (writer == leader) {
      if (entry.hasConfigurationEntry()) {
        onVoterChange.run();
      }
      wrote(writer, "appends " + describe(List.of(entry)));
    }
  }

  void answered(Machine caller, Machine callee, String method) {
    Machine leading = leader;
    Machine subject = changing.contains(caller) ? caller : callee;
    if (leading == null || !changing.contains(subject) || BACKGROUND.matcher(method).matches()) {
      return;
    }
    if (subject != caller && !BETWEEN_MANAGERS.matcher(method).matches()) {
      return;
    }
    // The other end varies, because a node calls any manager.
    reach(
        subject + (subject == caller ? " called " : " answered ") + method,
        point ->
            List.of(
                new Interruption(point, Fault.CRASH, subject.name),
                new Interruption(point, Fault.CRASH, leading.name),
                new Interruption(
                    point, Fault.PARTITION, (subject == caller ? subject : leading).name)));
  }

  private synchronized void reach(String step, Function<String, List<Interruption>> interruptions) {
    if (changing.isEmpty() || injected.isDone()) {
      return;
    }
    int occurrence = occurrences.merge(step, 1, Integer::sum);
    if (occurrence > OCCURRENCES_MAX) {
      return;
    }
    String failpoint = step + " #" + occurrence;
    swarm.journal.add(failpoint);
    List<Interruption> here =
        interruptions.apply(failpoint).stream()
            .filter(one -> swarm.machine(one.machine()).isOn())
            .toList();
    possible.addAll(here);
    planned.filter(here::contains).ifPresent(this::inject);
  }

  private void inject(Interruption interruption) {
    LockSupport.parkNanos(SLOW_STEP.toNanos());
    Machine machine = swarm.machine(interruption.machine());
    switch (interruption.fault()) {
      case CRASH -> machine.crash();
      case PARTITION -> machine.setPartitioned(true);
    }
    injected.complete(interruption);
  }

  static String describe(RaftMessage append) {
    try {
      return append.getSerializedSize() > LARGE_BATCH_BYTES
          ? "a large batch"
          : describe(
              AppendEntriesRequestProto.parseFrom(append.getPayload().toByteArray())
                  .getEntriesList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String describe(List<LogEntryProto> entries) {
    return entries.reversed().stream()
        .filter(LogEntryProto::hasConfigurationEntry)
        .findFirst()
        .map(entry ->
            entry.getConfigurationEntry().getOldPeersCount() > 0 ? "old and new voters" : "voters")
        .orElse("changes");
  }
}
