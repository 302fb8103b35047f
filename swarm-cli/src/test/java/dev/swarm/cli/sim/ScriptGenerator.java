package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.store.Snapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Generates a run from a seed. It reads the cluster state only to choose commands that apply, so
 * the recorded script repeats the run without it.
 */
final class ScriptGenerator {
  private final Choices choose;
  private final ServiceGenerator services;
  private final StackGenerator stacks;
  private final OperatorGenerator operator;
  private final FaultGenerator faults;
  private final ImageGenerator images;
  private final BackupGenerator backups;
  private final ApplicationGenerator application;
  private final ReleaseGenerator releases;
  private final FixedAddressGenerator fixedAddresses;
  private final Choices proxy;
  private final Choices confirmations;
  private final ClientGenerator clients;
  private final ClusterVolumeGenerator clusterVolumes;
  private final Optional<AlertGenerator> alerts;
  private final List<Feature> requestKinds = new ArrayList<>();
  private final List<Feature> faultKinds;

  /** How many commands in 100 run in the background, and so overlap the next. */
  private final int overlapPercent;

  private final int turns;

  ScriptGenerator(long seed) {
    this(seed, Feature.drawAll(seed));
  }

  ScriptGenerator(long seed, Set<Feature> features) {
    SimRandom random = SimRandom.of(seed).split().split();
    choose = new Choices(random, features, drawSetup(seed, random, features));
    services = new ServiceGenerator(choose);
    stacks = new StackGenerator(choose);
    operator = new OperatorGenerator(choose);
    faults = new FaultGenerator(choose);
    images = new ImageGenerator(SimRandom.of(~seed).split().split());
    clients =
        new ClientGenerator(new Choices(SimRandom.of(seed + 11).split(), features, choose.setup()));
    releases =
        new ReleaseGenerator(new Choices(SimRandom.of(seed + 121), features, choose.setup()));
    fixedAddresses =
        new FixedAddressGenerator(new Choices(SimRandom.of(seed + 136), features, choose.setup()));
    confirmations = new Choices(SimRandom.of(seed + 138).split(), features, choose.setup());
    proxy = new Choices(SimRandom.of(seed + 4), features, choose.setup());
    backups = new BackupGenerator(new Choices(SimRandom.of(seed + 2), features, choose.setup()));
    clusterVolumes = new ClusterVolumeGenerator(SimRandom.of(seed + 10), features, choose.setup());
    application =
        new ApplicationGenerator(new Choices(SimRandom.of(seed + 6), features, choose.setup()));
    alerts =
        Optional.of(
                new AlertGenerator(
                    new Choices(SimRandom.of(~seed).split(), features, choose.setup())))
            .filter(_ -> features.contains(Feature.ALERTS));
    features.stream()
        .sorted()
        .forEach(one -> requestKinds.addAll(Collections.nCopies(weight(one), one)));
    faultKinds =
        features.stream()
            .sorted()
            .filter(one -> one.isFault() && !Feature.CONDITIONS.contains(one))
            .toList();
    overlapPercent = random.of(List.of(0, 60, 100, 100));
    turns = 8 + random.below(8 + overlapPercent / 5);
  }

  private static Setup drawSetup(long seed, SimRandom random, Set<Feature> features) {
    StringBuilder line =
        new StringBuilder(
            "cluster --seed=%d%s --managers=%d --workers=%d --task-history-limit=%d"
                .formatted(
                    seed,
                    // The delay is short, so that a series of waits ends within a run.
                    features.contains(Feature.DEFAULTS) || seed % 3 == 0
                        ? ""
                        : " --reschedule-after=60s",
                    features.contains(Feature.CLIENTS)
                            || random.oneIn(2)
                            || features.contains(Feature.MANAGER_MACHINES)
                        ? 3
                        : 1,
                    random.of(List.of(1, 2, 2, 3, 3, 3, 4, 5)),
                    random.of(List.of(0, 1, 2, 5))));
    if (features.contains(Feature.OLD_LEVEL)) {
      int older = FeatureLevel.known() - FeatureLevel.MINIMUM;
      line.append(" --feature-level=").append(FeatureLevel.MINIMUM + random.below(older));
    }
    if (features.contains(Feature.APPLICATIONS) && random.percent(40)) {
      line.append(" --version=0");
    }
    if (features.contains(Feature.DRILL)) {
      line.append(" --drill=").append(random.of(List.of(SingleFaultScenario.Kind.values())));
    }
    Feature.CONDITIONS.stream()
        .filter(features::contains)
        .forEach(one -> line.append(" --").append(one.flag()));
    return new Setup(ScriptLine.of(line.toString()));
  }

  private static int weight(Feature feature) {
    return switch (feature) {
      case SERVICES, APPLICATIONS -> 8;
      case STACKS -> 5;
      case DRAINS, VOLUME_COMMANDS, CANARIES, NODE_UPDATES, ROLE_CHANGES, RESTORES -> 2;
      case SCHEDULES, OLD_LEVEL -> 1;
      default -> feature.compareTo(Feature.VOLUMES) < 0 ? 1 : 0;
    };
  }

  Setup setup() {
    return choose.setup();
  }

  /** Returns the lines before the first turn. */
  List<ScriptLine> opening() {
    String volumes = choose.has(Feature.CLUSTER_VOLUMES) ? clusterVolumes.opening() : "";
    String network = choose.has(Feature.FIXED_ADDRESSES) ? FixedAddressGenerator.OPENING : "";
    return Script.of(volumes + network + alerts.map(AlertGenerator::opening).orElse("")).lines();
  }

  /** Returns the lines after the last turn. */
  List<ScriptLine> ending() {
    String deploy = choose.has(Feature.APPLICATIONS) ? application.deployToAll() + "\n" : "";
    return Script.of(deploy + alerts.map(AlertGenerator::ending).orElse("")).lines();
  }

  /** Returns how often a run calls {@link #next}. */
  int turns() {
    return turns;
  }

  /** Returns the next request or requests, with the faults and the pause that follow. */
  List<ScriptLine> next(Snapshot state, String leader) {
    StringBuilder text =
        new StringBuilder(ConfirmingClient.adapt(confirmations, clients.adapt(request(state))));
    if (!text.isEmpty() && text.indexOf("\n") < 0) {
      text.append(choose.maybe(overlapPercent, "&"));
    }
    if (choose.has(Feature.PUSHED_IMAGES)) {
      text.insert(0, images.before(text.toString()));
    }
    if (choose.has(Feature.BACKUPS) && !state.services().isEmpty()) {
      text.insert(0, backups.before(state));
    }
    if (choose.has(Feature.PROXY) && choose.has(Feature.NETWORKS) && !state.services().isEmpty()) {
      text.insert(0, ProxyCommands.before(proxy, state));
    }
    if (choose.has(Feature.RELEASES)) {
      text.insert(0, releases.before());
    }
    if (choose.has(Feature.FIXED_ADDRESSES)) {
      text.insert(0, fixedAddresses.before(state));
    }
    if (choose.has(Feature.CLUSTER_VOLUMES)) {
      text.insert(0, clusterVolumes.before(state, clients::adapt));
    }
    text.insert(0, clients.resolveLostData(state));
    for (Feature kind : faultKinds) {
      if (choose.random().percent(faultKinds.size() < 3 ? 35 : 12)) {
        text.append("\nsleep ")
            .append(choose.seconds(10, 1500))
            .append('\n')
            .append(faults.next(kind, state, leader));
      }
    }
    text.append(
        overlapPercent == 0 && choose.random().percent(70)
            ? "\nidle" + choose.maybe(30, "\nswarm health")
            : "\nsleep "
                + (choose.random().oneIn(8) ? choose.seconds(0, 50) : choose.seconds(200, 5000)));
    List<ScriptLine> lines = Script.of(text.toString()).lines();
    return choose.has(Feature.PREVIEWS) ? PreviewGenerator.around(lines) : lines;
  }

  private String request(Snapshot state) {
    if (state.services().isEmpty() && !state.holdsStill()) {
      if (choose.has(Feature.STACKS)) {
        return stacks.deploy("swarm");
      } else if (choose.has(Feature.SERVICES)) {
        return services.create(state);
      }
    }
    if (!choose.has(Feature.APPLICATIONS)
        && state.services().stream().anyMatch(one -> one.stable().isPresent())
        && choose.random().percent(40)) {
      return services.steerUpdate(state).orElseThrow();
    }
    for (int tries = 0; tries < 5 && !requestKinds.isEmpty(); tries++) {
      Optional<String> request = request(choose.random().of(requestKinds), state);
      if (request.isPresent()) {
        return request.get();
      }
    }
    return "";
  }

  private Optional<String> request(Feature kind, Snapshot state) {
    return switch (kind) {
      case SERVICES -> services.next(state);
      case APPLICATIONS -> Optional.of(application.next(state));
      case CANARIES -> services.steerUpdate(state);
      case SCHEDULES -> services.run(state);
      case STACKS -> Optional.of(stacks.next());
      case DOCKER_STACKS -> Optional.of(stacks.deploy("docker"));
      case STACK_ROLLBACKS -> Optional.of(stacks.rollBack());
      case PREDICTIONS ->
          (choose.has(Feature.STACKS) && choose.random().oneIn(2)
                  ? Optional.of(stacks.planAndDeploy())
                  : operator.predictAndAct(state))
              .map(pair -> "idle\n" + pair + "\nidle");
      default -> operator.next(kind, state);
    };
  }
}
