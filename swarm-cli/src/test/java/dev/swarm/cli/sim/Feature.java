package dev.swarm.cli.sim;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the generator can put into a run. Each seed enables a random subset. */
enum Feature {
  // Requests.
  SERVICES,
  STACKS,
  DOCKER_STACKS,
  STACK_ROLLBACKS,
  NODE_UPDATES,
  DRAINS,
  TASK_MOVES,
  MAINTENANCE,
  VOLUME_COMMANDS,
  SECRETS,
  OTHER_OBJECTS,
  PREDICTIONS,
  RESTORES,
  CA_ROTATIONS,
  HEARTBEAT_CHANGES,

  // What services and stacks use.
  VOLUMES,
  JOBS,
  SCHEDULES,
  CANARIES,
  PLACEMENT,
  ON_DISCONNECT,
  SLOW_STARTS,
  BAD_VERSIONS,
  PUSHED_IMAGES,
  BACKUPS,
  PROXY,
  HOST_PATHS,
  /** Only {@link #drawAll} draws it. See also {@link SidecarSimulationTest}. */
  SIDECARS,
  /** A Compose project's site gets new releases. Needs {@link #NETWORKS}. */
  RELEASES,
  /** Needs {@link #NETWORKS}. */
  FIXED_ADDRESSES,
  /** Each command is previewed. Never drawn, but see {@link PreviewSimulationTest}. */
  PREVIEWS,

  // The cluster.
  /** Default settings, no Compose projects, and mostly Docker's clients. */
  DEFAULTS,
  OLD_LEVEL,
  DRILL,
  ALERTS,
  NETWORKS,
  ENGINE_NODES,
  ROLE_CHANGES,
  CLIENTS,
  /**
   * Each host is a copy of an application. Never drawn, but see {@link ApplicationSimulationTest}.
   */
  APPLICATIONS,

  // Faults that last for the whole run.
  TASKS_FAIL,
  ENGINES_FAIL,
  UNKNOWN_OUTCOMES,
  SLOW_DISKS,
  SKEWED_CLOCKS,
  SLOW_SHUTDOWNS,
  NO_FORWARDING,

  // Faults at single points in time.
  BRIEF_OUTAGES,
  DAEMON_CRASHES,
  POWER_LOSSES,
  PARTITIONS,
  MANAGER_CRASHES,
  ELECTIONS,
  MANAGER_PARTITIONS,
  PAUSES,
  STARVATION,
  FULL_DISKS,
  CLOCK_JUMPS,
  REPLACED_MACHINES,
  HANDOVERS,
  LONG_POWER_LOSSES,
  COPIED_DISKS,
  REVERTED_DISKS,
  LOST_QUORUMS,
  ENGINE_OUTAGES,
  /** The first three hosts are the managers' nodes, and fail with them. */
  MANAGER_MACHINES,

  /** The hosts have CSI plugins. Needs {@link #MANAGER_MACHINES}, for the controller calls. */
  CLUSTER_VOLUMES,

  /** The plugins' calls are slow, fail or lose their answers. */
  FLAKY_DRIVERS;

  /** The features that are flags of a script's {@code cluster} line. */
  static final Set<Feature> CONDITIONS =
      Collections.unmodifiableSet(
          Stream.concat(
                  EnumSet.range(NETWORKS, NO_FORWARDING).stream(),
                  EnumSet.range(MANAGER_MACHINES, FLAKY_DRIVERS).stream())
              .collect(Collectors.toCollection(() -> EnumSet.noneOf(Feature.class))));

  boolean isFault() {
    return compareTo(TASKS_FAIL) >= 0 && compareTo(MANAGER_MACHINES) < 0;
  }

  String flag() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the features of a general run. */
  static Set<Feature> drawAll(long seed) {
    Set<Feature> enabled = draw(seed);
    if (SimRandom.of(seed + 137).split().percent(10)) {
      enabled.add(SIDECARS);
    }
    return enabled;
  }

  /** Returns the features from which the tests of one subject start. */
  static Set<Feature> draw(long seed) {
    SimRandom random = SimRandom.of(~seed);
    int requests = random.of(List.of(30, 50, 80));
    int faults = random.of(List.of(0, 0, 2, 10, 30, 60));
    Set<Feature> enabled = EnumSet.of(random.of(List.of(SERVICES, STACKS)));
    if (SimRandom.of(seed).percent(10)) {
      enabled.add(ALERTS);
    }
    if (SimRandom.of(seed + 1).split().percent(25)) {
      enabled.add(BACKUPS);
    }
    if (SimRandom.of(seed + 3).split().percent(10)) {
      enabled.add(PROXY);
    }
    if (SimRandom.of(seed + 5).split().percent(40)) {
      enabled.add(HOST_PATHS);
    }
    if (faults > 0 && SimRandom.of(seed + 9).split().percent(20)) {
      enabled.add(ENGINE_OUTAGES);
    }
    for (Feature feature :
        EnumSet.complementOf(
            EnumSet.of(
                ALERTS,
                BACKUPS,
                PROXY,
                HOST_PATHS,
                SIDECARS,
                RELEASES,
                FIXED_ADDRESSES,
                PREVIEWS,
                DEFAULTS,
                APPLICATIONS,
                ENGINE_OUTAGES))) {
      if (feature.compareTo(MANAGER_MACHINES) > 0) {
        break;
      }
      int percent =
          switch (feature) {
            case OLD_LEVEL -> 25;
            case DRILL, CLIENTS -> 12;
            case PUSHED_IMAGES -> 20;
            case RESTORES,
                CA_ROTATIONS,
                HEARTBEAT_CHANGES,
                ROLE_CHANGES,
                ON_DISCONNECT,
                MAINTENANCE ->
                requests / 3;
            case COPIED_DISKS, REVERTED_DISKS, LOST_QUORUMS -> faults / 2;
            case MANAGER_MACHINES -> 35;
            case VOLUMES, JOBS, SLOW_STARTS -> 65;
            case BRIEF_OUTAGES -> faults == 0 ? 0 : 100 - faults;
            default -> feature.isFault() ? faults : requests;
          };
      if ((feature == PUSHED_IMAGES ? SimRandom.of(~seed).split() : random).percent(percent)) {
        enabled.add(feature);
      }
    }
    if (Math.floorMod(seed, 5) < 3) {
      enabled.add(DEFAULTS);
      enabled.removeAll(EnumSet.of(OLD_LEVEL, HOST_PATHS, ON_DISCONNECT));
    }
    if (enabled.contains(NETWORKS)
        && !enabled.contains(DEFAULTS)
        && SimRandom.of(seed + 120).split().percent(50)) {
      enabled.add(RELEASES);
    }
    if (enabled.contains(NETWORKS) && SimRandom.of(seed + 135).split().percent(40)) {
      enabled.add(FIXED_ADDRESSES);
    }
    // A simulated host cannot change its role, and a drill fails only workers.
    if (Stream.of(ROLE_CHANGES, RESTORES, DRILL).anyMatch(enabled::contains)) {
      enabled.remove(MANAGER_MACHINES);
    }
    if (enabled.contains(MANAGER_MACHINES) && SimRandom.of(seed + 7).split().percent(40)) {
      addClusterVolumes(seed, enabled);
    }
    return enabled;
  }

  static void addClusterVolumes(long seed, Set<Feature> enabled) {
    enabled.add(CLUSTER_VOLUMES);
    if (enabled.stream().anyMatch(Feature::isFault) && SimRandom.of(seed + 8).split().oneIn(2)) {
      enabled.add(FLAKY_DRIVERS);
    }
  }
}
