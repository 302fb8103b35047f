package dev.swarm.core.control.revision;

import static dev.swarm.core.control.revision.PayloadType.CONFIG;
import static dev.swarm.core.control.revision.PayloadType.SECRET;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.EntryCodec;
import dev.swarm.core.store.codec.ImageReader;
import dev.swarm.core.store.codec.ImageWriter;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.StackRevision;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Plays random deploys, rotations, task changes and rollbacks, and checks each step. */
class RevisionProperties {
  private static final int STEPS = 60;

  @Property(tries = 25)
  void pruningAndRollbackKeepTheirInvariants(@ForAll long seed) throws IOException {
    Scenario scenario = new Scenario(new Random(seed));
    for (int i = 0; i < STEPS; i++) {
      scenario.step();
    }
    Snapshot written = scenario.api.snapshot;
    Snapshot read = ImageReader.read(new ByteArrayInputStream(image(written)));
    assertArrayEquals(image(written), image(read));
    assertEquals(scenario.revisions(), RevisionRecorder.revisions(read, StackFixture.STACK));
    written.secrets().stream().forEach(each -> assertEquals(each, read.secrets().get(each.id())));
  }

  private static byte[] image(Snapshot snapshot) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ImageWriter.write(snapshot, out);
    return out.toByteArray();
  }

  /** What a service runs, by content rather than by ID. */
  private record Content(String image, String config, String secret) {}

  private static final class Scenario {
    private final StackFixture stack = new StackFixture();
    private final ControlApiFixture api = stack.api;
    private final Random random;
    private final Map<Long, Map<String, Content>> recorded = new HashMap<>();
    private final Set<String> rotatedValues = new HashSet<>();
    private final Deque<TaskId> liveTasks = new ArrayDeque<>();
    private final String ownVersion;
    private String secretFile = "secret0";
    private int counter;

    Scenario(Random random) {
      this.random = random;
      // As if `docker stack deploy` had created the secret.
      var spec = StackFixture.applyRequest(SECRET, "db", secretFile).getSecret();
      var request = CreateSecretRequest.newBuilder().setSpec(spec).build();
      ownVersion = api.accept(SecretControl.create(request)).getSecret().getId();
      stack.apply(CONFIG, "site", "config0");
      stack.put("job", stack.mount(SECRET, "db").andThen(job -> job.getReplicatedJobBuilder()));
      stack.put("a", stack.mount(SECRET, "db").andThen(stack.mount(CONFIG, "site")));
      deploy();
    }

    void step() {
      Service job = api.service("job");
      switch (random.nextInt(8)) {
        case 0, 1, 2 -> deploy();
        case 3 -> rotate();
        case 4 -> liveTasks.add(api.task("a", ++counter, new NodeId("node"), TaskState.RUNNING));
        case 5 -> stopTask();
        default -> rollBack();
      }
      assertEquals(job, api.service("job"), "a job is never run again");
      assertTrue(revisions().size() <= RevisionRecorder.REVISIONS_MAX);
      assertTrue(api.snapshot.secrets().contains(ownVersion), "a user's own version is kept");
      contents().values().forEach(each -> assertFalse(rotatedValues.contains(each.secret())));
      for (PayloadType type : PayloadType.values()) {
        assertEquals(1, all(type, api.snapshot).filter(each -> !each.name().contains("@")).count());
        used(type).forEach(id -> assertTrue(type.find(api.snapshot, id).isPresent(), id));
      }
    }

    private void deploy() {
      record();
      if (random.nextInt(4) == 0) {
        secretFile = "secret" + ++counter;
      }
      commit(DataVersionControl.apply(StackFixture.applyRequest(SECRET, "db", secretFile).build()));
      String config = "config" + random.nextInt(4);
      commit(DataVersionControl.apply(StackFixture.applyRequest(CONFIG, "site", config).build()));
      for (String name : List.of("a", "b", "c")) {
        if (name.equals("a") || random.nextInt(3) > 0) {
          stack.put(
              name,
              StackFixture.image("web:" + random.nextInt(2))
                  .andThen(stack.mount(SECRET, "db"))
                  .andThen(stack.mount(CONFIG, "site")));
        } else if (api.snapshot.serviceNamed(name).isPresent()) {
          stack.removeService(name);
        }
      }
      recorded.put(stack.deployed(random.nextInt(4) > 0), contents());
      assertNothingIsLeftToPrune();
    }

    private void record() {
      var request = RecordRevisionRequest.newBuilder().setStack(StackFixture.STACK).build();
      recorded.put(commit(StackRevisionControl.record(request)).getNumber(), contents());
    }

    private void rotate() {
      String value = "rotated" + ++counter;
      if (random.nextBoolean()) {
        commit(StackFixture.rotation(CONFIG, "site", value, false));
        contents().values().forEach(each -> assertEquals(value, each.config()));
        return;
      }
      List<String> stored =
          all(SECRET, api.snapshot).map(each -> each.data().toStringUtf8()).toList();
      commit(StackFixture.rotation(SECRET, "db", value, false));
      rotatedValues.addAll(stored);
    }

    private void stopTask() {
      TaskId task = liveTasks.poll();
      if (task != null) {
        api.apply(Change.AdvanceTask.report(task, TaskStatus.of(TaskState.SHUTDOWN, api.now, "")));
      }
    }

    private void rollBack() {
      StackRevision target = revisions().get(random.nextInt(revisions().size()));
      Map<String, Content> before = contents();
      long newest = revisions().getLast().getNumber();
      boolean changed = !stack.history().getLast().getCurrent();
      String currentSecret = stack.current(SECRET, "db").data().toStringUtf8();
      Map<String, Content> expected =
          new TreeMap<>(recorded.getOrDefault(target.getNumber(), Map.of()));
      expected.replaceAll((key, old) ->
          !rotatedValues.contains(old.secret())
              ? old
              : new Content(old.image(), old.config(), currentSecret));

      long result = commit(StackFixture.rollback(target.getNumber(), false)).getRecorded();

      assertEquals(expected, contents());
      assertEquals(stack.mounted(CONFIG, "a"), stack.current(CONFIG, "site").data().toStringUtf8());
      if (changed) {
        recorded.put(newest + 1, before);
      }
      recorded.put(result, contents());
      assertNothingIsLeftToPrune();
    }

    /** Applies a request's changes as a follower does: decoded from a Raft entry. */
    private <R> R commit(Decision<R> decision) {
      if (!(api.decide(decision) instanceof Verdict.Accepted<R> accepted)) {
        throw new AssertionError(api.reject(decision));
      }
      byte[] entry = EntryCodec.encode(FeatureLevel.known(), 1, api.now, accepted.changes());
      api.apply(EntryCodec.decode(entry).changes());
      return accepted.reply().apply(api.snapshot);
    }

    private void assertNothingIsLeftToPrune() {
      for (PayloadType type : PayloadType.values()) {
        Set<String> used = used(type);
        all(type, api.snapshot)
            .filter(each -> each.name().contains("@") && !each.id().equals(ownVersion))
            .forEach(each -> assertTrue(used.contains(each.id()), each.name()));
      }
    }

    private Set<String> used(PayloadType type) {
      Stream<TaskSpec> specs =
          api.snapshot.services().stream()
              .flatMap(each -> Stream.concat(Stream.of(each.spec()), each.previous().stream()))
              .map(ServiceSpec::getTask);
      Stream<TaskSpec> tasks =
          liveTasks.stream()
              .map(id -> api.snapshot.tasks().find(id).orElseThrow().template().spec());
      Set<String> used = ids(type, Stream.concat(specs, tasks));
      Set<String> inRevisions =
          ids(
              type,
              revisions().stream()
                  .flatMap(revision -> revision.getServicesList().stream())
                  .map(ServiceSpec::getTask));
      // The rollback step checks that revisions keep the secret values that were not rotated.
      inRevisions.removeIf(id ->
          type == SECRET
              && type.find(api.snapshot, id)
                  .map(Payload::data)
                  .filter(data -> !rotatedValues.contains(data.toStringUtf8()))
                  .isEmpty());
      used.addAll(inRevisions);
      return used;
    }

    private static Set<String> ids(PayloadType type, Stream<TaskSpec> tasks) {
      return tasks
          .flatMap(task -> type.references(task).stream())
          .map(PayloadType.Reference::id)
          .collect(Collectors.toCollection(HashSet::new));
    }

    private List<StackRevision> revisions() {
      return RevisionRecorder.revisions(api.snapshot, StackFixture.STACK);
    }

    private Map<String, Content> contents() {
      Map<String, Content> contents = new TreeMap<>();
      api.snapshot.services().stream()
          .filter(service -> !service.mode().isJob())
          .map(Service::name)
          .forEach(name ->
              contents.put(
                  name,
                  new Content(
                      stack.imageOf(name),
                      stack.mounted(CONFIG, name),
                      stack.mounted(SECRET, name))));
      return contents;
    }
  }

  private static Stream<Payload<?>> all(PayloadType type, Snapshot snapshot) {
    return (type == SECRET ? snapshot.secrets() : snapshot.configs())
        .stream().map(object -> object);
  }
}
