package dev.swarm.core.orchestration.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.testing.SlowProperties;
import docker.swarmkit.v1.NodeRole;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Changes of the peer list, with restarts in any order, lost disks and slow role changes. */
@SlowProperties
class VoterChangeProperties {
  private static final List<String> NAMES = names("abcdefg");

  @Property(tries = 600)
  void rollingDeployThatFollowsReadinessKeepsTheQuorumAndEndsWithTheList(@ForAll long seed) {
    Random random = new Random(seed);
    List<String> list = randomList(random);
    ModelCopies copies = settled(list);
    Set<String> operators = new HashSet<>();
    if (random.nextBoolean()) {
      copies.start("z", list);
      copies.setRole("z", NodeRole.MANAGER);
      copies.settle();
      operators.add("z");
    }

    for (int deploy = 0; deploy < 2; deploy++) {
      list = randomList(random);
      int least = Math.min(3, Math.min(list.size(), copies.voters().size()));
      for (String name :
          shuffled(Stream.concat(copies.running().stream(), list.stream()), random)) {
        assertTrue(copies.running().containsAll(copies.voters()), "a stopped copy votes");
        assertTrue(copies.voters().size() >= least, "too few voters are left");
        boolean losesDisk =
            copies.voters().size() >= 3 && !name.equals("z") && random.nextBoolean();
        copies.stop(name);
        if (losesDisk) {
          copies.wipe(name);
        }
        for (int down = random.nextInt(6); down > 0; down--) {
          step(copies, random);
        }
        startAndAwait(copies, name, list, random);
      }
      Set<String> expected = new HashSet<>(list);
      expected.addAll(operators);
      assertTrue(expected.containsAll(copies.voters()), "the last copy is ready too early");
      copies.settle();
      assertEquals(expected, copies.voters());
    }
  }

  @Property(tries = 150)
  void deployBehindASharedNameKeepsTheQuorumAndEndsWithItsNumberOfManagers(@ForAll long seed) {
    Random random = new Random(seed);
    List<String> old = names("abc");
    ModelCopies copies = new ModelCopies(old, random.nextBoolean() ? old : seats(3));
    copies.settle();
    int started = 0;

    for (int deploy = 0; deploy < 2; deploy++) {
      int count = 3 + random.nextInt(5);
      while (copies.running().size() < count) {
        startAndAwait(copies, "new" + started++, seats(count), random);
      }
      for (String name : shuffled(copies.running().stream(), random)) {
        boolean keepsDisk = random.nextBoolean();
        if (!keepsDisk && random.nextBoolean()) {
          // A surge starts the replacement first. The next start then finds a stopped manager.
          startAndAwait(copies, "new" + started++, seats(count), random);
          copies.stop(name);
          startAndAwait(copies, "probe" + started, seats(count), random);
          assertTrue(copies.running().containsAll(copies.voters()), "a stopped copy votes");
          name = "probe" + started;
        }
        copies.stop(name);
        for (int down = random.nextInt(6); down > 0; down--) {
          step(copies, random);
        }
        startAndAwait(copies, keepsDisk ? name : "new" + started++, seats(count), random);
        assertTrue(copies.running().containsAll(copies.voters()), "a stopped copy votes");
        assertTrue(copies.voters().size() >= 3, "too few voters are left");
      }
      copies.settle();
      assertEquals(Math.min(count, 5), copies.voters().size());
    }
  }

  @Example
  void copiesBeyondTheExpectedNumberStayWorkersUntilAManagerGoes() {
    ModelCopies copies = new ModelCopies(names("a"), seats(3));
    names("bcde").forEach(name -> copies.start(name, seats(3)));
    copies.settle();
    assertEquals(Set.of("a", "b", "c"), copies.voters());
    assertTrue(copies.isReady("e"));

    copies.stop("b");
    copies.settle();
    assertEquals(Set.of("a", "c", "d"), copies.voters());
  }

  @Example
  void remainingManagerTakesTheSeatOfOneThatAScaleInHasStopped() {
    ModelCopies copies = new ModelCopies(names("abcde"), seats(5));
    copies.settle();
    names("ab").forEach(copies::stop);
    names("cde").forEach(name -> copies.start(name, seats(3)));
    copies.settle();
    assertEquals(Set.of("c", "d", "e"), copies.voters());
  }

  @Example
  void formerPeerLeavesASeatOutsideItsListToANewCopy() {
    ModelCopies copies = new ModelCopies(names("abcde"), seats(5));
    copies.settle();
    copies.stop("a");
    copies.start("f", seats(5));
    copies.settle();

    copies.start("a", seats(3));
    copies.stop("e");
    copies.start("g", seats(3));
    copies.settle();

    assertEquals(Set.copyOf(names("bcdfg")), copies.voters());
  }

  @Example
  void managerThatChangesToASharedNameLeavesAnAbsentVotersSeatToAWorker() {
    ModelCopies copies = settled(names("abc"));
    copies.stop("a");
    copies.start("d", seats(3));
    copies.settle();

    copies.start("b", seats(3));
    copies.stop("d");
    copies.start("e", seats(3));
    copies.settle();

    assertEquals(Set.of("b", "c", "e"), copies.voters());
  }

  private static List<String> seats(int copies) {
    return SharedName.seats(List.of("app"), copies);
  }

  private static void startAndAwait(
      ModelCopies copies, String name, List<String> list, Random random) {
    copies.start(name, list);
    for (int steps = 0; !copies.isReady(name); steps++) {
      assertTrue(steps < 100, name + " never becomes ready with " + list + ": " + copies.voters());
      step(copies, random);
    }
  }

  @Property(tries = 150)
  void noVoterChangesWhileAPeerReportsAnotherListOrNone(@ForAll long seed) {
    Random random = new Random(seed);
    List<String> old = randomList(random);
    List<String> next = randomList(random);
    ModelCopies copies = settled(old);
    NAMES.forEach(name -> copies.start(name, next));
    boolean shrinks = old.containsAll(next);
    copies.start("a", shrinks && random.nextBoolean() ? List.of() : old);

    copies.settle();

    assertEquals(Set.copyOf(old), copies.voters());
  }

  @Example
  void formerPeersThatStayAwayLoseTheirVotes() {
    ModelCopies copies = settled(names("abcde"));
    names("de").forEach(copies::stop);
    names("abc").forEach(name -> copies.start(name, names("abc")));
    copies.settle();
    assertEquals(Set.of("a", "b", "c"), copies.voters());
  }

  @Example
  void formerPeersKeepVotingWhileAListedPeerIsAway() {
    ModelCopies copies = settled(names("abcde"));
    names("abde").forEach(name -> copies.start(name, names("abc")));
    copies.stop("c");
    copies.settle();
    assertEquals(Set.copyOf(names("abcde")), copies.voters());
  }

  @Example
  void copyWaitsUntilItsLostNodeHasLeftTheQuorumAlthoughAListedPeerIsMissing() {
    ModelCopies copies = settled(names("abce"));
    names("abe").forEach(name -> copies.start(name, names("abd")));
    copies.stop("c");
    copies.wipe("c");
    for (int i = 0; i < 3; i++) {
      copies.step();
    }
    copies.start("c", names("abd"));

    assertFalse(copies.isReady("c"));
    copies.finishRoleChanges();
    assertTrue(copies.isReady("c"));
  }

  @Example
  void thirdVoterKeepsItsVoteThroughASlowRestartWhileAListedPeerIsMissing() {
    ModelCopies copies = settled(names("abc"));
    names("ab").forEach(name -> copies.start(name, names("abd")));
    copies.stop("c");
    copies.settle();
    assertEquals(Set.of("a", "b", "c"), copies.voters());

    copies.start("d", names("abd"));
    copies.settle();
    assertEquals(Set.of("a", "b", "d"), copies.voters());
  }

  @Example
  void formerPeerThatIsListedAgainVotesBeforeAnotherPeerIsDemoted() {
    ModelCopies copies = settled(names("abcd"));
    names("abcd").forEach(name -> copies.start(name, names("abc")));
    copies.settle();
    names("abcd").forEach(name -> copies.start(name, names("abd")));

    copies.step();
    copies.finishRoleChanges();

    assertEquals(Set.copyOf(names("abcd")), copies.voters());
  }

  @Example
  void operatorsDemotionOfAPeerAndPromotionOfAFormerPeerStay() {
    ModelCopies copies = settled(names("abcde"));
    copies.setRole("b", NodeRole.WORKER);
    copies.setRole("e", NodeRole.WORKER);
    names("abcde").forEach(name -> copies.start(name, names("abc")));
    copies.settle();
    assertEquals(Set.of("a", "c"), copies.voters());

    copies.setRole("d", NodeRole.MANAGER);
    copies.setRole("e", NodeRole.MANAGER);
    copies.settle();
    assertEquals(Set.of("a", "c", "d", "e"), copies.voters());
  }

  private static ModelCopies settled(List<String> list) {
    ModelCopies copies = new ModelCopies(list);
    copies.settle();
    return copies;
  }

  private static void step(ModelCopies copies, Random random) {
    copies.step();
    if (random.nextBoolean()) {
      copies.finishRoleChanges();
    }
  }

  /** Every list has the name a, so that a new copy can find the swarm. */
  private static List<String> randomList(Random random) {
    Stream<String> others = shuffled(NAMES.stream().skip(1), random).stream();
    return Stream.concat(Stream.of("a"), others.limit(2L * random.nextInt(3))).toList();
  }

  private static List<String> shuffled(Stream<String> names, Random random) {
    List<String> all = new ArrayList<>(names.distinct().sorted().toList());
    Collections.shuffle(all, random);
    return all;
  }

  private static List<String> names(String letters) {
    return List.of(letters.split(""));
  }
}
