package dev.swarm.cli.client.command.adopt;

import dev.swarm.cli.client.command.adopt.ClusterRecordFile.Content;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.InterruptHook;
import dev.swarm.cli.client.command.node.Archives;
import dev.swarm.cli.client.command.node.HostInstaller;
import dev.swarm.cli.client.command.node.SshFlags;
import dev.swarm.cli.client.command.node.SshOptions;
import dev.swarm.cli.client.render.AdoptionCheckFormatter;
import dev.swarm.cli.client.render.ClusterAdoptionFormatter;
import dev.swarm.cli.client.render.RevertPreviewFormatter;
import dev.swarm.cli.config.Build;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.SshTarget;
import dev.swarm.cli.json.AdoptionBodies;
import dev.swarm.cli.json.AdoptionBodies.Preview;
import dev.swarm.cli.json.AdoptionBodies.Revert;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.core.loop.adopt.ClusterFacts;
import dev.swarm.core.loop.adopt.ClusterForecast;
import dev.swarm.core.loop.adopt.ClusterPlanner;
import dev.swarm.core.loop.adopt.ClusterRecord;
import dev.swarm.core.loop.adopt.ClusterRecord.Machine;
import dev.swarm.core.loop.adopt.ClusterStep;
import dev.swarm.core.loop.adopt.ClusterSurvey;
import dev.swarm.core.loop.adopt.RevertRules;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Implements {@code swarm adopt --cluster}: checks the machines, asks once, and runs the steps. */
final class ClusterAdoption {
  static final List<Flag> SSH_FLAGS =
      List.of(SshFlags.IDENTITY, SshFlags.HOST, SshFlags.PORT, SshFlags.USER);

  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final ClusterRecordFile FILE = ClusterRecordFile.DEFAULT;

  /** Asks the user a question, and throws unless the answer is yes. */
  interface Confirmation {
    void require(String question) throws IOException;
  }

  private final CommandContext context;
  private final ParsedFlags flags;
  private final Confirmation confirmation;
  private final Optional<String> spare;
  private final Duration timeout;
  private final Map<String, List<String>> sshFlags = new HashMap<>();
  private String unlockKey;

  /**
   * Validates the flags.
   *
   * @param unlockKey empty if the user has not given one
   */
  ClusterAdoption(
      CommandContext context, ParsedFlags flags, String unlockKey, Confirmation confirmation) {
    this.context = context;
    this.flags = flags;
    this.unlockKey = unlockKey;
    this.confirmation = confirmation;
    var _ = SshFlags.read(flags);
    spare = flags.value("spare", SshTarget::parse).map(_ -> flags.text("spare"));
    timeout =
        flags.value("timeout", DurationParser::parseNanos).map(Duration::ofNanos).orElse(TIMEOUT);
    if (!(context.api().endpoint() instanceof Endpoint.Unix)) {
      throw UsageError.conflict(
          "--cluster must run on a manager itself, through the daemon's Unix socket");
    }
  }

  int run() throws IOException {
    boolean changes = !flags.on("status");
    try (MachineSession local = MachineSession.local(context)) {
      if (changes) {
        local.lock();
      }
      Optional<Content> stored = FILE.read();
      Optional<ClusterRecord> earlier = stored.map(Content::adoption);
      try (var machines = new ClusterMachines(context, local, ssh(stored), changes)) {
        if (!flags.on("status") && !flags.on("revert") && !flags.on("finish")) {
          return adopt(machines, earlier);
        }
        ClusterRecord record =
            earlier.orElseThrow(() ->
                new IOException(
                    "this machine has no unfinished 'swarm adopt --cluster': use the manager on"
                        + " which it began"));
        machines.connect(record);
        check(machines, record, earlier);
        if (flags.on("status")) {
          context.print(status(machines, record));
        } else if (flags.on("revert")) {
          revert(machines, record);
        } else {
          finish(machines, record);
        }
        return 0;
      }
    }
  }

  /** The flags of this run override those of earlier runs. */
  private SshOptions ssh(Optional<Content> stored) {
    stored.ifPresent(content -> sshFlags.putAll(content.sshFlags()));
    Map<String, Flag> declared = new HashMap<>();
    for (Flag flag : SSH_FLAGS) {
      declared.put(flag.name(), flag);
      if (flags.has(flag.name())) {
        String text = flags.text(flag.name());
        boolean isPath = flag.equals(SshFlags.IDENTITY) && !text.startsWith("~");
        sshFlags.put(
            flag.name(), List.of(isPath ? Path.of(text).toAbsolutePath().toString() : text));
      }
    }
    return SshFlags.read(new ParsedFlags(declared, sshFlags));
  }

  private int adopt(ClusterMachines machines, Optional<ClusterRecord> earlier) throws IOException {
    Optional<Preview> preview =
        earlier.isEmpty() ? Optional.of(checkSwarm(machines)) : Optional.empty();
    if (preview.isPresent() && !preview.get().supported()) {
      return refuse(AdoptionCheckFormatter.rejection(preview.get()));
    }
    ClusterRecord record =
        earlier.isPresent()
            ? resumed(machines, earlier.get())
            : ClusterSurvey.begin(
                machines.initialFacts(),
                preview.orElseThrow().source().nodeId(),
                spare,
                flags.on("workers"));
    if (record.isAt(ClusterRecord.ADOPTED)) {
      context.print(ClusterAdoptionFormatter.adopted(record, machines.facts(record)));
      return 0;
    }
    context.line("Checking the machines …");
    machines.connect(record);
    check(machines, record, earlier);
    ClusterFacts facts = machines.facts(record);
    record = ClusterSurvey.withoutConvertedWorkers(record, earlier, facts);
    List<String> problems =
        new ArrayList<>(earlier.isEmpty() ? ClusterSurvey.blockers(record, facts) : List.of());
    problems.addAll(ClusterSurvey.dataLosses(record, facts));
    chooseArchives(machines, record, facts);
    if (problems.isEmpty() && machines.failures(record, facts).isEmpty()) {
      examine(machines, record, earlier, facts);
    }
    problems.addAll(machines.failures(record, facts));
    if (!problems.isEmpty()) {
      return refuse(ClusterAdoptionFormatter.rejection(problems));
    }
    context.print(ClusterAdoptionFormatter.plan(preview, ClusterForecast.of(record, facts)));
    if (flags.on("check")) {
      return 0;
    }
    confirmation.require(earlier.isEmpty() ? "Adopt the swarm?" : "Continue the adoption?");
    record = execute(machines, record).at(ClusterRecord.ADOPTED);
    store(record);
    context.print(ClusterAdoptionFormatter.adopted(record, machines.facts(record)));
    return 0;
  }

  private int refuse(String message) throws IOException {
    if (!flags.on("check")) {
      throw new IOException(message);
    }
    context.line(message);
    return AdoptCommand.BLOCKED;
  }

  private Preview checkSwarm(ClusterMachines machines) throws IOException {
    if (!new AdoptionClient(context, "").status().isIn(AdoptionBodies.Phase.NONE)) {
      throw new IOException(
          "cannot adopt the whole swarm: this node has been adopted before; see 'swarm adopt"
              + " --status'");
    }
    String key;
    try {
      key = AdoptionClient.currentUnlockKey(machines.manager());
    } catch (IOException e) {
      throw new IOException(
          "--cluster must run on a running, unlocked manager of the Docker swarm: "
              + Reason.of(e instanceof DaemonErrorException error ? error.verbatim() : e),
          e);
    }
    unlockKey = unlockKey.isEmpty() ? key : unlockKey;
    return RecordJson.readResponse(
        Preview.class, new AdoptionClient(context, unlockKey).check(Optional.empty()));
  }

  private ClusterRecord resumed(ClusterMachines machines, ClusterRecord record) throws IOException {
    if (record.isAt(ClusterRecord.REVERTING) || record.isAt(ClusterRecord.FINISHING)) {
      throw incomplete("adopt", record);
    }
    if (spare.isPresent() && !record.first().equals(Machine.spare(spare.get()))) {
      throw new IOException(
          "cannot change --spare after the adoption has begun: omit it, or revert first");
    }
    machines.connect(record);
    return flags.on("workers") ? ClusterSurvey.withWorkers(record, machines.facts(record)) : record;
  }

  /**
   * Treats a machine as unreachable if SSH led to another host, or to one that is already in use.
   */
  private static void check(
      ClusterMachines machines, ClusterRecord record, Optional<ClusterRecord> earlier) {
    ClusterFacts facts = machines.facts(record);
    for (Machine machine : record.machines()) {
      facts
          .host(machine)
          .flatMap(host -> ClusterSurvey.refusal(machine, host, isKnown(machine, earlier), facts))
          .ifPresent(reason -> machines.fail(machine.id(), machine.name() + ": " + reason));
    }
  }

  private static boolean isKnown(Machine machine, Optional<ClusterRecord> earlier) {
    return earlier.flatMap(record -> record.machine(machine.id())).isPresent();
  }

  private void chooseArchives(ClusterMachines machines, ClusterRecord record, ClusterFacts facts)
      throws IOException {
    Archives archives = Archives.read(flags);
    for (Machine machine : record.machines()) {
      if (facts.host(machine).isPresent() && !machines.session(machine).isInstalled()) {
        try {
          machines.session(machine).chooseArchive(archives, Build.VERSION);
        } catch (IOException e) {
          machines.fail(machine.id(), Reason.of(e));
        }
      }
    }
  }

  private static void examine(
      ClusterMachines machines,
      ClusterRecord record,
      Optional<ClusterRecord> earlier,
      ClusterFacts facts) {
    for (Machine machine : record.machines()) {
      if (facts.host(machine).isPresent()
          && !(isKnown(machine, earlier) && machines.session(machine).isInstalled())) {
        try {
          machines
              .session(machine)
              .examine(HostInstaller.swarmSettings(machines.manager()), !machine.isSpare());
        } catch (IOException e) {
          machines.fail(machine.id(), Reason.of(e));
        }
      }
    }
  }

  private void revert(ClusterMachines machines, ClusterRecord record) throws IOException {
    if (record.isAt(ClusterRecord.FINISHING)) {
      throw incomplete("revert", record);
    }
    ClusterFacts facts = machines.facts(record);
    ClusterRecord reverting = record.at(ClusterRecord.REVERTING);
    List<String> problems = new ArrayList<>(machines.failures(record, facts));
    if (problems.isEmpty()
        && ClusterPlanner.next(reverting, facts) instanceof ClusterStep.Stop(String reason)) {
      problems.add(reason);
    }
    String losses = "";
    if (problems.isEmpty() && facts.isConverted(record.first())) {
      if (unlockKey.isEmpty() && !facts.nodes().isEmpty()) {
        unlockKey = AdoptionClient.currentUnlockKey(machines.manager());
      }
      AdoptionClient client = new AdoptionClient(machines.api(record.first(), false), unlockKey);
      Revert preview = RecordJson.readResponse(Revert.class, client.checkRevert());
      unlockKey = client.unlockKey();
      preview.refusals().stream()
          .filter(text -> !text.startsWith(RevertRules.OTHER_MANAGERS))
          .forEach(problems::add);
      losses = RevertPreviewFormatter.losses(preview);
    }
    if (!problems.isEmpty()) {
      throw new IOException(ClusterAdoptionFormatter.rejection(problems));
    }
    context.print(losses + ClusterAdoptionFormatter.beforeRevert(record, facts));
    confirmation.require("Return the whole swarm to Docker?");
    var _ = execute(machines, reverting);
    FILE.delete();
    context.line(
        "Adoption reverted: Docker's managers lead again. To stop the idle Swarm daemons, run"
            + " 'systemctl disable --now swarm' on each machine.");
  }

  private void finish(ClusterMachines machines, ClusterRecord record) throws IOException {
    if (record.isAt(ClusterRecord.ADOPTING) || record.isAt(ClusterRecord.REVERTING)) {
      throw incomplete("finish", record);
    }
    context.line("Without Docker's state, 'swarm adopt --cluster --revert' is no longer possible.");
    confirmation.require("Delete Docker's state on all converted machines?");
    var _ = execute(machines, record.at(ClusterRecord.FINISHING));
    FILE.delete();
    context.print(ClusterAdoptionFormatter.finished(record, machines.facts(record)));
  }

  private static IOException incomplete(String operation, ClusterRecord record) {
    return new IOException(
        "cannot %s: %s".formatted(operation, ClusterAdoptionFormatter.advice(record)));
  }

  private ClusterRecord execute(ClusterMachines machines, ClusterRecord record) throws IOException {
    store(record);
    String interrupted =
        "\nInterrupted. A machine that is being switched completes its switch; "
            + ClusterAdoptionFormatter.advice(record)
            + ".\n";
    try (var _ = InterruptHook.install(context.err(), () -> interrupted, () -> 1)) {
      machines.keepInstallations();
      return new ClusterRunner(context, machines, this::store, record, unlockKey).run(timeout);
    } catch (IOException e) {
      machines.refreshAll();
      throw new IOException(
          "stopped: " + Reason.of(e) + "\n\n" + status(machines, record).strip(), e);
    }
  }

  private static String status(ClusterMachines machines, ClusterRecord record) {
    ClusterFacts facts = machines.facts(record);
    return ClusterAdoptionFormatter.status(record, facts, machines.failures(record, facts));
  }

  private void store(ClusterRecord record) throws IOException {
    FILE.write(new Content(record, sshFlags));
  }
}
