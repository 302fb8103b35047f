package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.sim.outcome.ScriptLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests that the generator sends every request of the gRPC API, unless this class says why not. */
@ExtendWith(QuietLog.class)
class RequestCoverageTest {
  private static final int SEEDS_MAX = 300;

  /** How many turns are drawn for each turn that runs. Drawing one costs far less. */
  private static final int CANDIDATES = 30;

  private static final Pattern DECLARATION =
      Pattern.compile("^\\s*(package|service|rpc) ([\\w.]+)", Pattern.MULTILINE);

  /** Methods whose names start with Get or List only read, and need no entry. */
  private static final Map<String, String> NOT_GENERATED =
      Map.of(
          "Changes nothing",
          "Watch/Watch SocketReads/Watch Health/Check Logs/SubscribeLogs Images/ResolveImage"
              + " Recovery/DescribeRestore ManagerCheckup/CheckManager"
              + " ManagerCheckup/TellFeatureLevel ClusterCheckup/ConfirmRead"
              + " ClusterCheckup/CommitNothing NodeCA/NodeCertificateStatus",
          "Sent by nodes, not by users",
          "Dispatcher NodeUpdates AgentRequests LogBroker Raft Managers NodeCA/IssueNodeCertificate"
              + " Exec/Attach Volumes/AttachVolume",
          "Served by CSI drivers",
          "Controller Node",
          "Moves only the blobs of pushed images, which are not simulated",
          "PushedImages/BeginPush PushedImages/WriteLayer PushedImages/ExportBlob ImageReplicas",
          "Changes the state only as ImportVolume does, and otherwise only files",
          "Volumes/SyncVolume",
          "Only renames a directory on a node, between a container of Docker Compose and a task",
          "Volumes/HandOverVolume",
          "Always answered with UNIMPLEMENTED",
          "Control/CreateExtension Control/RemoveExtension Control/CreateResource"
              + " Control/UpdateResource Control/RemoveResource",
          "Needs processes, images or standalone containers, which the simulated engine lacks",
          "Exec/Run Exec/SetStopTimeout Images/PruneImages ResourceAllocator/AttachNetwork"
              + " ResourceAllocator/DetachNetwork",
          "Decides only who may connect, and simulated connections have no authentication",
          "Users/SetUserAccess Users/CreateUser Users/UpdateUser Users/RemoveUser"
              + " Users/RenewUser"
              + " Invitations/CreateInvitation Invitations/RemoveInvitation Recovery/ReadmitNode");

  /** How often each kind of command has been sent in the current run. */
  private final Map<String, Integer> timesSent = new HashMap<>();

  @Test
  void everyRequestSucceedsInAGeneratedRunOrHasAReason() throws IOException {
    Set<String> missing = declaredMethods();
    NOT_GENERATED.values().stream()
        .flatMap(names -> Stream.of(names.split(" ")))
        .forEach(name ->
            assertTrue(
                missing.removeIf(
                    method -> method.endsWith("." + name) || method.contains("." + name + "/")),
                name + " does not exist"));
    String reference = Files.readString(Path.of("../docs/reference/cli.md"));
    for (long seed = 1; seed <= SEEDS_MAX && !missing.isEmpty(); seed++) {
      Set<Feature> features = featuresFor(missing.iterator().next());
      List<String> wanted =
          missing.stream().filter(method -> featuresFor(method).equals(features)).toList();
      Simulation simulation = searchFor(wanted, new ScriptGenerator(seed, features));
      missing.removeAll(simulation.acknowledged().methods());
      simulation.script().steps().forEach(line -> checkIsRealCommand(line, reference));
    }
    assertEquals(Set.of(), missing, "generate these requests, or give the reason in this test");
  }

  /** Runs a simulation that prefers rare commands, and ends once the wanted methods succeed. */
  private Simulation searchFor(List<String> wanted, ScriptGenerator generator) {
    Simulation simulation = new Simulation(generator.setup());
    Set<String> succeeded = simulation.acknowledged().methods();
    timesSent.clear();
    simulation.simulate(() -> {
      simulation.runLines(generator.opening());
      for (int turn = 0; turn < generator.turns() && !succeeded.containsAll(wanted); turn++) {
        List<ScriptLine> lines = rarestTurn(simulation, generator);
        kindsOfCommands(lines).forEach(kind -> timesSent.merge(kind, 1, Integer::sum));
        simulation.runLines(lines);
      }
      simulation.runLines(generator.ending());
    });
    return simulation;
  }

  private List<ScriptLine> rarestTurn(Simulation simulation, ScriptGenerator generator) {
    return Stream.generate(() -> simulation.drawTurn(generator))
        .limit(CANDIDATES)
        .min(Comparator.comparingInt(this::timesRarestKindWasSent))
        .orElseThrow();
  }

  private int timesRarestKindWasSent(List<ScriptLine> lines) {
    return kindsOfCommands(lines).stream()
        .mapToInt(kind -> timesSent.getOrDefault(kind, 0))
        .min()
        .orElseThrow();
  }

  /** A switch such as {@code --abort}, or a confirmation, can make a command call other methods. */
  private static Set<String> kindsOfCommands(List<ScriptLine> lines) {
    Set<String> kinds = new HashSet<>();
    for (ScriptLine line : lines) {
      kinds.add(line.name());
      line.words().stream()
          .filter(word -> word.startsWith("CONFIRM=") || word.matches("--[\\w-]+"))
          .forEach(word -> kinds.add(line.name() + " " + word));
    }
    return kinds;
  }

  /** Enables the features that make the method likely, which shortens the search. */
  private static Set<Feature> featuresFor(String method) {
    if (method.endsWith("/UpdateProject")) {
      return Set.of(Feature.STACKS, Feature.HOST_PATHS);
    }
    if (method.matches(".*/(Record|Finish)Revision")) {
      return Set.of(Feature.DOCKER_STACKS, Feature.STACK_ROLLBACKS);
    }
    if (method.matches(".*Control/Update(Secret|Config)")) {
      return Set.of(Feature.DOCKER_STACKS, Feature.SECRETS, Feature.VOLUMES);
    }
    if (method.matches(".*Control/.*Volume")) {
      return Set.of(Feature.MANAGER_MACHINES, Feature.CLUSTER_VOLUMES);
    }
    return switch (method.replaceAll(".*\\.|/.*", "")) {
      case "Alerts" -> Set.of(Feature.ALERTS);
      case "Applications" -> Set.of(Feature.APPLICATIONS);
      case "Backups" -> Set.of(Feature.STACKS, Feature.VOLUMES, Feature.BACKUPS, Feature.RESTORES);
      case "Confirmations" -> Set.of(Feature.STACKS, Feature.TASK_MOVES, Feature.PREDICTIONS);
      case "Jobs" -> Set.of(Feature.SERVICES, Feature.JOBS, Feature.SCHEDULES);
      case "Proxy" -> Set.of(Feature.SERVICES, Feature.NETWORKS, Feature.PROXY);
      case "Maintenance" -> Set.of(Feature.MAINTENANCE);
      case "Volumes" -> Set.of(Feature.STACKS, Feature.VOLUMES, Feature.VOLUME_COMMANDS);
      case "PushedImages" -> Set.of(Feature.STACKS, Feature.PUSHED_IMAGES);
      case "Updates" -> Set.of(Feature.STACKS, Feature.CANARIES);
      case "Revisions" ->
          Set.of(
              Feature.STACKS,
              Feature.STACK_ROLLBACKS,
              Feature.SECRETS,
              Feature.VOLUMES,
              Feature.DOCKER_STACKS);
      case "Control" ->
          Set.of(
              Feature.DOCKER_STACKS,
              Feature.VOLUMES,
              Feature.SECRETS,
              Feature.OTHER_OBJECTS,
              Feature.NODE_UPDATES,
              Feature.HEARTBEAT_CHANGES,
              Feature.REPLACED_MACHINES);
      default -> EnumSet.range(Feature.SERVICES, Feature.CANARIES);
    };
  }

  private static void checkIsRealCommand(ScriptLine line, String reference) {
    if (line.name().startsWith("swarm ")) {
      int start = reference.indexOf("### " + line.name() + "\n");
      assertTrue(start >= 0, () -> "the CLI lacks " + line.name());
      String section = reference.substring(start, reference.indexOf("\n#", start));
      line.flags()
          .forEach(flag ->
              assertTrue(
                  section.contains(flag.split("=")[0]), () -> line.name() + " lacks " + flag));
    }
  }

  private static Set<String> declaredMethods() throws IOException {
    Set<String> methods = new TreeSet<>();
    try (Stream<Path> files = Files.walk(Path.of("../proto/src/main/protobuf"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Map<String, String> latest = new HashMap<>();
        DECLARATION
            .matcher(Files.readString(file))
            .results()
            .forEach(found -> {
              latest.put(found.group(1), found.group(2));
              if (found.group(1).equals("rpc") && !AcknowledgedWrites.isRead(found.group(2))) {
                methods.add(
                    latest.get("package") + "." + latest.get("service") + "/" + found.group(2));
              }
            });
      }
    }
    return methods;
  }
}
