package com.example.billing;

import static com.example.billing.Build.V1;
import static com.example.billing.Build.V2;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.billing.Copy.Disk;
import com.example.billing.Copy.Signal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Four copies are upgraded, rolled back and redeployed without an operator. */
class RedeployTest {
  private enum Step {
    ROLLING,
    ALL_AT_ONCE,
    HALF_FINISHED,
    PEERS_RETURN_EMPTY
  }

  @AutoClose private Database database;
  private Deployment deployment;
  private Verifier verifier;

  @BeforeEach
  void deployBuild1(@TempDir Path directory) throws Exception {
    database = new Database();
    deployment = new Deployment(directory, database.url());
    verifier = new Verifier(deployment, database);
    deployment.start(deployment.copies(), V1, Disk.EMPTY);
    verifier.verify("first deploy", V1);
  }

  @AfterEach
  void stopCopies() {
    deployment.close();
    verifier.assertNoStepWasSlow();
  }

  @Test
  void shardsWorkAfterAnUpgradeARollbackAndTheLossOfThePeersDisks() throws Exception {
    deployment.replaceInTurn(deployment.copies(), V2, Signal.TERM, Disk.KEPT);
    verifier.verify("upgrade", V2);

    deployment.replaceInTurn(deployment.copies().reversed(), V1, Signal.TERM, Disk.KEPT);
    verifier.verify("rollback", V1);

    awaitShardOn(deployment.copies().getLast());
    deployment.replaceTogether(deployment.peers(), V1, Signal.KILL, Disk.EMPTY);
    verifier.verify("the peers return empty", V1);
  }

  @Test
  void frozenCopyOfAFormerSwarmWritesNothingWhenItResumes() throws Exception {
    Copy fourth = deployment.copies().getLast();
    awaitShardOn(fourth);
    fourth.signal(Signal.STOP);
    deployment.replaceTogether(deployment.peers(), V1, Signal.KILL, Disk.EMPTY);
    Await.until(() -> verifier.assertShardsWrite("the peers return empty", V1));

    fourth.signal(Signal.CONT);
    verifier.verify("the frozen copy resumes", V1);
  }

  /** For other seeds: {@code mvn test -Dseeds.first=7 -Dseeds.count=20}. */
  static LongStream seeds() {
    long first = Long.getLong("seeds.first", 1);
    return LongStream.range(first, first + Long.getLong("seeds.count", 1));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shardsWorkAfterStepsInRandomOrder(long seed) throws Exception {
    RandomGenerator random = new SplittableRandom(seed);
    List<Step> steps = new ArrayList<>(List.of(Step.values()));
    steps.add(pick(random, Step.values()));
    steps.add(pick(random, Step.values()));
    Collections.shuffle(steps, random);
    for (Step step : steps) {
      runStep(step, seed, random);
    }
  }

  private void runStep(Step step, long seed, RandomGenerator random) throws Exception {
    Build[] before = deployment.builds();
    boolean anyBuild = before.length > 1 || step == Step.PEERS_RETURN_EMPTY;
    Build other = before[0] == V1 ? V2 : V1;
    Build build = anyBuild ? pick(random, Build.values()) : other;
    Signal stop = random.nextBoolean() ? Signal.TERM : Signal.KILL;
    Disk disk = step == Step.PEERS_RETURN_EMPTY ? Disk.EMPTY : pick(random, Disk.values());
    List<Copy> group = pickCopies(step, random);
    List<String> hosts = group.stream().map(Copy::hostname).toList();
    String name = "seed %d, %s %s to %s, SIG%s, disks %s".formatted(seed, step, hosts, build, stop, disk);
    System.out.println(name);

    switch (step) {
      case ROLLING, HALF_FINISHED -> deployment.replaceInTurn(group, build, stop, disk);
      case ALL_AT_ONCE, PEERS_RETURN_EMPTY -> deployment.replaceTogether(group, build, stop, disk);
    }

    // The last agreed build stays in effect while one of its copies runs without interruption.
    // In any other mix of builds, the timing decides which copies last agreed.
    boolean unchanged = step == Step.HALF_FINISHED && before.length == 1;
    verifier.verify(name, unchanged ? before : deployment.builds());
  }

  private List<Copy> pickCopies(Step step, RandomGenerator random) {
    List<Copy> shuffled = new ArrayList<>(deployment.copies());
    Collections.shuffle(shuffled, random);
    return switch (step) {
      case ROLLING, ALL_AT_ONCE -> shuffled;
      case HALF_FINISHED -> shuffled.subList(0, random.nextInt(1, shuffled.size()));
      case PEERS_RETURN_EMPTY -> deployment.peers();
    };
  }

  private static <T> T pick(RandomGenerator random, T[] values) {
    return values[random.nextInt(values.length)];
  }

  /** Only a copy with a shard can attempt a stale write. */
  private void awaitShardOn(Copy copy) throws Exception {
    String host = copy.hostname();
    Await.until(() -> assertTrue(database.shardHosts().contains(host), "a shard on " + host));
  }
}
