package dev.swarm.core.control.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchedulingLabelValidatorTest {
  private final ControlApiFixture api = new ControlApiFixture();

  /** Returns a spec with a constraint, or with the label {@code dev.swarm.SETTING}. */
  private static ServiceSpec spec(String name, String setting, String value) {
    return setting.equals("constraint")
        ? ServiceSpecFixtures.constraint(ControlApiFixture.spec(name), value)
        : ServiceSpecFixtures.label(ControlApiFixture.spec(name), "dev.swarm." + setting, value);
  }

  private void assertRejected(String reason, ServiceSpec spec) {
    String error =
        api.reject(ServiceControl.create(ControlApiFixture.createRequest(spec))).message();
    assertTrue(error.contains(reason), error);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          conflicts    | db[12]                  | the only wildcards are * and ?
          conflicts    | db,,cache               | separated by commas
          with         | db*                     | --with (the label dev.swarm.with) must list
          with         | web                     | leads back to service web
          constraint   | node.labels.size>3      | only node.engine.version and node.application.version support >
          constraint   | node.application.version>1.2 | must be a positive number
          constraint   | node.engine.version>=v2 | must be a version such as 28
          shm-size     | 0                       | a whole number such as 256m
          shm-size     | 999999999999999g        | at most 1 PiB
          shm-size     | 1g;2g                   | too many entries
          devices      | dev/fuse                | a device must be like /dev/fuse
          devices      | /dev/a:/dev/b:x         | a device must be like /dev/fuse
          gpus         | many                    | a GPU request must be like all
          gpus         | all,                    | a GPU request must be like all
          gpus         | device=0,1              | a count or devices, not both
          security-opt | apparmor                | a security option must be
          security-opt | seccomp=profile.json    | a security option must be
          privileged   | yes                     | must be true or false
          """)
  void invalidValueIsRejected(String setting, String value, String reason) {
    assertRejected(reason, spec("web", setting, value));
  }

  @Test
  void rulesThatNoPlacementSatisfiesAreRejected() {
    api.create(spec("a", "with", "b"));
    api.create(spec("b", "with", "c"));
    api.create(spec("db", "conflicts", "w*"));

    assertRejected("--with a leads back to service c", spec("c", "with", "a"));
    assertRejected("--with db contradicts --conflicts w* of service db", spec("web", "with", "db"));
    assertRejected(
        "contradicts --conflicts * of service x",
        ServiceSpecFixtures.label(spec("x", "with", "a"), "dev.swarm.conflicts", "*"));
  }

  @Test
  void storedServiceWithAMalformedLabelStillRunsAndScales() {
    ClusterFixture cluster = new ClusterFixture();
    cluster.node("n1");
    cluster.running(ServiceSpecFixtures.label(spec("web", "with", "a b"), "dev.swarm.gpus", "x"));
    assertTrue(cluster.only(cluster.tasks()).occupiesNode());
    api.snapshot = cluster.snapshot();

    api.accept(
        ServiceControl.update(
            api.updateRequest("web", spec -> spec.getReplicatedBuilder().setReplicas(3))));

    assertEquals(3, api.service("web").spec().getReplicated().getReplicas());
  }

  @Test
  void serviceThatCannotRunYetGetsWarnings() {
    assertEquals(
        List.of(
            "the tasks of service web stay pending until a node's daemon has --allow-privilege"
                + " gpus",
            "service web runs no tasks until service db, which --with names, exists"),
        SchedulingWarnings.of(
            ServiceSpecFixtures.label(spec("web", "with", "cache,db"), "dev.swarm.gpus", "all"),
            List::of,
            "cache"::equals));
  }

  @Test
  void conflictWithAFollowerIsAWarning() {
    api.create(spec("web", "with", "db"));
    var created =
        api.accept(
            ServiceControl.create(ControlApiFixture.createRequest(spec("db", "conflicts", "w*"))));
    assertEquals(
        List.of(
            "--with db of service web contradicts --conflicts w* of service db: remove one rule"),
        created.getWarningsList());
  }
}
