package dev.swarm.cli.sim;

import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.store.Snapshot;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Adds cluster volumes, a secret driver, services that use them and faults of plugins to a run. */
final class ClusterVolumeGenerator {
  private static final List<String> NAMES = List.of("v1", "v2", "v3", "g1", "g2", "g3");

  private final Choices choose;
  private final SimRandom random;
  private final ServiceGenerator services;
  private final OperatorGenerator operator;

  /** A driver refuses other settings for a disk that it still has, so each name keeps its own. */
  private final Map<String, String> created = new HashMap<>();

  ClusterVolumeGenerator(SimRandom random, Set<Feature> features, Setup setup) {
    Set<Feature> own = EnumSet.of(Feature.VOLUMES);
    own.addAll(features);
    this.random = random;
    choose = new Choices(random, own, setup);
    services = new ServiceGenerator(choose, "c", this::mounts);
    operator = new OperatorGenerator(choose);
  }

  String opening() {
    return "swarm secret create disk-key value\nswarm secret create --driver=vault %s\n"
            .formatted(SimSecretDriver.SECRET)
        + NAMES.stream()
            .filter(_ -> random.percent(85))
            .map(name -> create(name) + "\n")
            .collect(Collectors.joining());
  }

  /** Returns the lines before a turn's own request. */
  String before(Snapshot state, UnaryOperator<String> client) {
    return client.apply(request(state))
        + "\n"
        + fault(state)
        + "\nsleep "
        + choose.seconds(10, 3000)
        + "\n";
  }

  private String request(Snapshot state) {
    int dice = random.below(100);
    if (state.holdsStill()) {
      return "swarm restore --finish";
    }
    if (state.services().stream().noneMatch(service -> service.name().startsWith("c"))) {
      return services.create(state) + choose.maybe(70, "&");
    }
    if (dice < 45) {
      return services.next(state).map(command -> command + choose.maybe(70, "&")).orElse("");
    }
    if (dice < 60) {
      return volumeCommand(state, random.of(NAMES));
    }
    if (dice < 70) {
      return operator.next(Feature.DRAINS, state).orElseThrow() + choose.maybe(70, "&");
    }
    // A manager's machine cannot join again, which a restore with another root CA would need.
    boolean mayRestore =
        choose.setup().seed() % 4 == 0
            && !choose.has(Feature.CA_ROTATIONS)
            && !choose.has(Feature.BACKUPS)
            && !choose.has(Feature.NETWORKS);
    return dice < 90 && mayRestore ? operator.next(Feature.RESTORES, state).orElseThrow() : "";
  }

  private String volumeCommand(Snapshot state, String name) {
    if (ClusterVolumes.named(state, name).isEmpty()) {
      return create(name);
    }
    return "swarm volume "
        + (random.oneIn(3)
            ? "rm" + choose.maybe(25, "--force")
            : "update --availability=" + choose.of("active", "active", "pause", "drain"))
        + " "
        + name;
  }

  private String create(String name) {
    return created.computeIfAbsent(
        name,
        _ ->
            "swarm volume create --type=mount --driver="
                + choose.of(SimDiskService.DISKS, SimDiskService.DISKS, SimDiskService.SHARES)
                + (name.startsWith("g") ? " --group=pool" : "")
                + (name.endsWith("3") ? " --label=disk=disk-of-" + name : "")
                + " "
                + choose.of(
                    "--scope=single --sharing=none",
                    "--scope=single --sharing=none",
                    "--scope=single --sharing=" + choose.of("onewriter", "all"),
                    "--scope=single --sharing=all",
                    "--scope=multi --sharing=onewriter",
                    "--scope=multi --sharing=" + choose.of("all", "all", "readonly"))
                + choose.maybe(20, "--secret=key=disk-key")
                + choose.maybe(20, "--topology-required=zone=" + choose.of("a", "a", "b"))
                + " "
                + name);
  }

  private String mounts(String flag) {
    String mount = " --" + flag + "=type=cluster,target=";
    return mount
        + "/disk,source="
        + choose.of("v1", "v1", "v2", "v{{.Task.Slot}}", "group:pool", "group:pool")
        + (random.oneIn(5) ? ",readonly" : "")
        + (random.oneIn(8) ? mount + "/logs,source=" + choose.of("v2", "v3", "g1") : "")
        + choose.maybe(8, "--" + flag + "=target=/data,source=common")
        + (flag.equals("mount") && choose.setup().seed() % 2 == 0
            ? " --secret=" + SimSecretDriver.SECRET
            : "");
  }

  private String fault(Snapshot state) {
    if (choose.features().stream().noneMatch(Feature::isFault) || !random.oneIn(4)) {
      return "";
    }
    String host = choose.host();
    String length = " --for=" + choose.seconds(500, 20_000) + " ";
    String volume = choose.among(ClusterVolumes.all(state).map(ClusterVolume::name)).orElse("v1");
    // A reader waits 30 s for a lost node.
    String outage = " --for=" + choose.seconds(20_000, 90_000) + " " + host;
    return "fault "
        + choose.of(
            "restart-engine " + host,
            "disable-plugins" + length + host,
            "fail-volume" + length + volume,
            "hang-volume" + length + volume,
            "partition" + outage,
            "power-off" + outage);
  }
}
