package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volumes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNames;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Compares what is derived from each change of the services with a scan of all services. */
class VolumeUsersProperties {
  private static final List<String> SOURCES =
      List.of("data", "data2", "data{{.Task.Slot}}", "{{index .Service.Labels \"v\"}}", "logs");
  private static final List<String> NAMES = List.of("data", "data1", "data2", "logs", "none");

  @Property(tries = 60)
  void usersAndHeldVolumesFollowEveryChange(@ForAll long seed) {
    Random random = new Random(seed);
    ClusterFixture cluster = new ClusterFixture();
    cluster.cluster(FeatureLevel.known(), 5);
    cluster.node("a");
    for (int step = 0; step < 25; step++) {
      Snapshot before = cluster.snapshot();
      Change change = changeRandomService(cluster, random);
      Snapshot.Step made = before.apply(before.index() + 1, before.at(), List.of(change));
      if (!HeldVolumes.mayChange(made.delta())) {
        assertEquals(HeldVolumes.byNode(before), HeldVolumes.byNode(made.snapshot()));
      }
      cluster.run();
      for (String name : NAMES) {
        assertEquals(
            scan(cluster.snapshot(), name),
            Volumes.users(cluster.snapshot(), name).stream()
                .map(user -> user.service().name() + user.mount().getTarget())
                .sorted()
                .toList());
      }
    }
  }

  private static Change changeRandomService(ClusterFixture cluster, Random random) {
    String name = "s" + random.nextInt(4);
    String[] sources =
        random
            .ints(random.nextInt(3), 0, SOURCES.size())
            .mapToObj(SOURCES::get)
            .toArray(String[]::new);
    Optional<Service> old = cluster.snapshot().serviceNamed(name);
    ServiceSpec mounting =
        old.isPresent() && random.nextBoolean()
            ? old.get().spec()
            : volumes(replicated(name, random.nextInt(3)), sources);
    ServiceSpec spec = label(mounting, "v", NAMES.get(random.nextInt(NAMES.size())));
    if (old.isEmpty()) {
      return new Change.PutService(cluster.service(cluster.service(spec)));
    }
    if (random.nextInt(4) == 0) {
      Change removal = new Change.RemoveService(old.get().id());
      cluster.apply(removal);
      return removal;
    }
    cluster.update(old.get().id(), spec);
    return new Change.PutService(cluster.service(old.get().id()));
  }

  private static List<String> scan(Snapshot state, String name) {
    List<String> users = new ArrayList<>();
    for (Service service : state.services().values()) {
      for (Mount mount : VolumeNames.local(service.template())) {
        if (IntStream.of(1, 2)
            .mapToObj(n -> VolumeNames.of(mount, service.template(), new Slot.Replica(n), null))
            .anyMatch(name::equals)) {
          users.add(service.name() + mount.getTarget());
        }
      }
    }
    users.sort(null);
    return users;
  }
}
