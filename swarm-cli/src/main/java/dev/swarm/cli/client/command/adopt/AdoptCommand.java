package dev.swarm.cli.client.command.adopt;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ConfirmationPrompt;
import dev.swarm.cli.client.command.framework.KeyReader;
import dev.swarm.cli.client.command.node.Archives;
import dev.swarm.cli.client.command.node.SshFlags;
import dev.swarm.cli.client.render.AdoptionCheckFormatter;
import dev.swarm.cli.client.render.AdoptionStatusFormatter;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.client.render.RevertPreviewFormatter;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.json.AdoptionBodies.Phase;
import dev.swarm.cli.json.AdoptionBodies.Preview;
import dev.swarm.cli.json.AdoptionBodies.Revert;
import dev.swarm.cli.json.AdoptionBodies.Status;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies.State;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.Terminal;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.core.base.text.InvalidValueException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/** Implements {@code swarm adopt}, which takes over a Docker swarm or one of its workers. */
public final class AdoptCommand {
  /** The exit code of a check that ran, and found that the operation would be rejected. */
  static final int BLOCKED = 2;

  private static final Duration GRACE_MAX = Duration.ofHours(24);

  private static final List<Flag> FLAGS =
      List.of(
          Flag.list(
              Archives.FLAG.name(),
              "file",
              "With --cluster: Swarm's .tar.gz or .deb file to install, one for each CPU type"),
          Flag.toggle(
              "check",
              "Only report what the adoption or --revert would do; exit with 2 if it is not"
                  + " possible"),
          Flag.toggle("cluster", "Adopt, revert or finish the whole swarm, over SSH"),
          Flag.toggle("detach", "Do not wait for the other nodes to reconnect").withLetter('d'),
          Flag.toggle("finish", "Delete Docker's old state, which --revert needs"),
          Flag.value("format", "string", "With --check or --status: \"json\" or a Go template")
              .withLetter('f'),
          Flag.value(
                  "from",
                  "directory",
                  "Docker's swarm directory (default swarm/ in the engine's data root)")
              .notEmpty(),
          Flag.value(
              "grace",
              "duration",
              "Time for the other nodes to reconnect before their tasks are rescheduled (default"
                  + " 5m)"),
          SshFlags.IDENTITY,
          Flag.value(
                  "key-file",
                  "file",
                  "File with the unlock key; if omitted, the key is prompted for when needed")
              .notEmpty(),
          Flag.toggle(
              "leave-volumes",
              "With --check or --restart-docker: accept that a worker's anonymous volumes are"
                  + " deleted"),
          Flag.toggle(
              "restart-docker",
              "Stop Docker Engine unless that deletes data, adopt, and start it again"),
          Flag.toggle("revert", "Return to Docker's swarm mode, and lose the changes made since"),
          Flag.value(
                  "spare",
                  "URL",
                  "With --cluster: adopt on this spare machine (ssh://[USER@]HOST[:PORT])")
              .notEmpty(),
          SshFlags.HOST,
          SshFlags.PORT,
          SshFlags.USER,
          Flag.toggle("status", "Show the progress of this node's adoption"),
          Flag.toggle("steps", "With --check: print the manual procedure"),
          Flag.value("timeout", "duration", "With --cluster: limit of each wait")
              .withDefault("10m"),
          Flag.toggle("workers", "With --cluster: also convert the workers"),
          Flag.toggle("yes", "Do not prompt for confirmation").withLetter('y'));

  private final CommandContext context;
  private final ParsedFlags flags;
  private final BooleanSupplier interactive;
  private final AdoptionClient client;

  private AdoptCommand(CommandContext context, ParsedFlags flags, BooleanSupplier interactive)
      throws IOException {
    this.context = context;
    this.flags = flags;
    this.interactive = interactive;
    String key = flags.has("key-file") ? KeyReader.read(Path.of(flags.text("key-file"))) : "";
    client = new AdoptionClient(context, key);
  }

  public static Command command() {
    return command(() -> Terminal.current().suppliesInput());
  }

  /**
   * Returns the command.
   *
   * @param interactive whether standard input is a terminal
   */
  static Command command(BooleanSupplier interactive) {
    return Command.of(
        "adopt",
        "",
        0,
        0,
        "Take over a running Docker swarm, or one of its workers",
        FLAGS,
        (context, flags, _) -> {
          requireCompatible(flags);
          return new AdoptCommand(context, flags, interactive).run();
        });
  }

  private static void requireCompatible(ParsedFlags flags) {
    if (flags.on("cluster")) {
      requireCompatibleWithCluster(flags);
    } else if (flags.on("status")) {
      allowOnly(flags, "--status", "format");
    } else if (flags.on("finish")) {
      allowOnly(flags, "--finish", "yes");
    } else if (flags.on("revert") && flags.on("check")) {
      allowOnly(flags, "--revert --check", "format", "key-file");
    } else if (flags.on("revert")) {
      allowOnly(flags, "--revert", "key-file", "yes");
    } else if (flags.on("check")) {
      allowOnly(flags, "--check", "format", "from", "key-file", "leave-volumes", "steps");
    } else if (flags.has("format")) {
      throw UsageError.conflict("--format requires --check or --status");
    } else if (flags.on("steps")) {
      throw UsageError.conflict("--steps requires --check");
    } else if (flags.on("restart-docker")) {
      allowOnly(flags, "--restart-docker", "detach", "grace", "key-file", "leave-volumes", "yes");
    } else if (flags.on("leave-volumes")) {
      throw UsageError.conflict("--leave-volumes requires --check or --restart-docker");
    } else {
      allowOnly(
          flags, "'swarm adopt' without --cluster", "detach", "from", "grace", "key-file", "yes");
    }
  }

  private static void requireCompatibleWithCluster(ParsedFlags flags) {
    List<String> allowed = new ArrayList<>(List.of("timeout", "yes"));
    ClusterAdoption.SSH_FLAGS.forEach(flag -> allowed.add(flag.name()));
    String mode = Stream.of("status", "finish", "revert").filter(flags::on).findFirst().orElse("");
    switch (mode) {
      case "" -> allowed.addAll(List.of("archive", "check", "key-file", "spare", "workers"));
      case "revert" -> allowed.add("key-file");
      default -> {}
    }
    allowOnly(
        flags,
        mode.isEmpty() ? "--cluster" : "--cluster --" + mode,
        allowed.toArray(String[]::new));
  }

  private static void allowOnly(ParsedFlags flags, String mode, String... allowed) {
    for (Flag flag : FLAGS) {
      boolean given =
          flag.kind() == Flag.Kind.SWITCH ? flags.on(flag.name()) : flags.has(flag.name());
      if (given && !mode.contains(flag.display()) && !List.of(allowed).contains(flag.name())) {
        throw UsageError.conflict(mode + " cannot be combined with " + flag.display());
      }
    }
  }

  private int run() throws IOException {
    if (flags.on("cluster")) {
      return new ClusterAdoption(context, flags, client.unlockKey(), this::confirm).run();
    }
    if (flags.on("check")) {
      boolean possible =
          flags.on("revert")
              ? print(Revert.class, client.checkRevert(), RevertPreviewFormatter::render).allowed()
              : isPossible(print(Preview.class, client.check(from()), this::checkReport));
      return possible ? 0 : BLOCKED;
    }
    if (flags.on("status")) {
      print(Status.class, context.api().get(AdoptionClient.ADOPT), AdoptionStatusFormatter::render);
    } else if (flags.on("finish")) {
      finish();
    } else if (flags.on("revert")) {
      revert();
    } else {
      adopt();
    }
    return 0;
  }

  private boolean isPossible(Preview preview) {
    return preview.supported() && unacceptedLosses(preview).isEmpty();
  }

  private List<String> unacceptedLosses(Preview preview) {
    return flags.on("leave-volumes") ? List.of() : AdoptionCheckFormatter.dataLosses(preview);
  }

  private String checkReport(Preview preview) {
    return AdoptionCheckFormatter.overview(preview)
        .filter(_ -> !flags.on("steps") && !flags.has("from"))
        .orElseGet(() ->
            AdoptionCheckFormatter.render(preview, flags.has("from"), flags.on("leave-volumes")));
  }

  /** With {@code --format}, prints {@code json} itself, to keep the fields of a newer daemon. */
  private <R extends Record> R print(Class<R> type, JsonNode json, Function<R, String> text) {
    R report = RecordJson.readResponse(type, json);
    String format = flags.text("format");
    context.print(
        switch (format) {
          case "" -> text.apply(report);
          case "json" -> Json.text(json) + "\n";
          default -> InspectOutputFormatter.render(List.of(json), format);
        });
    return report;
  }

  /** The daemon has another working directory, so the client resolves a relative path. */
  private Optional<Path> from() {
    Optional<Path> from = flags.value("from", Path::of);
    if (context.api().endpoint().isRemote() && from.isPresent() && !from.get().isAbsolute()) {
      throw UsageError.conflict(
          "--from names a directory on the daemon's machine: give its absolute path");
    }
    return from.map(Path::toAbsolutePath);
  }

  private static Duration grace(String text) {
    long nanos = DurationParser.parseNanos(text);
    if (nanos > GRACE_MAX.toNanos()) {
      throw new InvalidValueException("a duration of at most 24h", text);
    }
    return Duration.ofNanos(nanos);
  }

  private void adopt() throws IOException {
    Optional<Duration> grace = flags.value("grace", AdoptCommand::grace);
    Optional<Path> from = from();
    if (flags.on("restart-docker") && !(context.api().endpoint() instanceof Endpoint.Unix)) {
      throw UsageError.conflict(
          "--restart-docker must run on the node itself, through the daemon's Unix socket");
    }
    Status status = client.status();
    if (status.isIn(Phase.FINISHED) && !status.nodeIs(State.INACTIVE)) {
      context.print(AdoptionStatusFormatter.render(status));
      return;
    }
    if (status.isIn(Phase.NONE, Phase.INTERRUPTED, Phase.FINISHED)) {
      status = begin(from, grace);
    } else if (status.isIn(Phase.WAITING, Phase.ADOPTED)) {
      status = resume(status, from, grace);
    } else {
      throw wrongPhase("adopt", status);
    }
    context.print(AdoptionStatusFormatter.adopted(status));
    if (!flags.on("detach")) {
      status = new ReconnectionWatcher(context).await(status);
    }
    context.print(AdoptionStatusFormatter.outcome(status));
  }

  private Status begin(Optional<Path> from, Optional<Duration> grace) throws IOException {
    Preview preview = RecordJson.readResponse(Preview.class, client.check(from));
    EngineSwitch.requireNoLoss(unacceptedLosses(preview));
    if (flags.on("restart-docker")) {
      return beginWithRestart(preview, grace);
    }
    if (!preview.ready()) {
      throw new IOException(AdoptionCheckFormatter.rejection(preview));
    }
    context.print(AdoptionCheckFormatter.summary(preview));
    confirm(preview.source().isWorker() ? "Convert this worker?" : "Adopt the swarm?");
    return client.adopt(from, grace);
  }

  private Status beginWithRestart(Preview preview, Optional<Duration> grace) throws IOException {
    // A running engine is itself an obstacle, which the switch removes.
    int expectedObstacles =
        AdoptionCheckFormatter.dataLosses(preview).size() + (preview.dockerRunning() ? 1 : 0);
    if (!preview.supported()
        || preview.report().refusal().isPresent()
        || preview.obstacles().size() > expectedObstacles) {
      throw new IOException(AdoptionCheckFormatter.rejection(preview));
    }
    context.print(AdoptionCheckFormatter.summary(preview));
    confirm("Restart Docker Engine, which stops all its containers, and adopt this node?");
    new EngineSwitch(context, preview, flags.on("leave-volumes")).run(client.unlockKey());
    return grace.isPresent() ? client.adopt(Optional.empty(), grace) : client.status();
  }

  /** Continues an adoption that has already made this node a member. */
  private Status resume(Status current, Optional<Path> from, Optional<Duration> grace)
      throws IOException {
    if (from.isPresent() && !isSource(from.get(), current)) {
      throw new IOException(
          "cannot adopt %s: this node has already adopted %s"
              .formatted(from.get(), current.source().from()));
    }
    Status status = current;
    if (status.nodeIs(State.LOCKED)) {
      client.unlock();
      status = client.status();
    }
    if (grace.isEmpty()) {
      return status; // another request would reset the grace period to its default
    }
    String missing = AdoptionStatusFormatter.missing(status);
    if (grace.get().isZero() && status.isIn(Phase.WAITING) && !missing.isEmpty()) {
      context.line("Nodes that have not reconnected: " + missing);
      confirm("Their tasks will be rescheduled, and will run twice if they still run. Continue?");
    }
    return client.adopt(from, grace);
  }

  /** The daemon reports the directory with the symbolic links in its parent resolved. */
  private static boolean isSource(Path from, Status status) {
    Path path = from.normalize();
    try {
      path = path.resolveSibling(".").toRealPath().resolve(String.valueOf(path.getFileName()));
    } catch (IOException unreadable) {
      // Only root may enter the engine's data root, so compare the path as it was given.
    }
    return List.of(status.source().from(), status.source().setAside()).contains(path.toString());
  }

  private void revert() throws IOException {
    Revert preview = RecordJson.readResponse(Revert.class, client.checkRevert());
    if (!preview.allowed()) {
      throw new IOException(RevertPreviewFormatter.rejection(preview));
    }
    context.print(RevertPreviewFormatter.losses(preview));
    confirm("Return to Docker's swarm mode?");
    client.revert();
    context.print(RevertPreviewFormatter.reverted(preview));
  }

  private void finish() throws IOException {
    Status status = client.status();
    if (status.isIn(Phase.ADOPTED, Phase.LEFT, Phase.FINISHING)) {
      context.print(AdoptionStatusFormatter.beforeFinish(status));
      confirm("Delete Docker's state?");
      status = client.finish();
    } else if (!status.isIn(Phase.FINISHED)) {
      throw wrongPhase("finish the adoption", status);
    }
    context.print(AdoptionStatusFormatter.finished(status));
  }

  /** Piped input may hold the unlock key, so only a terminal can confirm. */
  private void confirm(String question) throws IOException {
    if (flags.on("yes")) {
      return;
    }
    if (!interactive.getAsBoolean()) {
      throw new IOException(
          "cannot ask for confirmation, because standard input is not a terminal: add --yes."
              + " Nothing was changed.");
    }
    if (!ConfirmationPrompt.confirm(context, question)) {
      throw new IOException("cancelled: nothing was changed");
    }
  }

  private static IOException wrongPhase(String operation, Status status) {
    String advice = status.advice();
    return new IOException(
        "cannot %s: %s"
            .formatted(operation, advice.isEmpty() ? "this node has not been adopted" : advice));
  }
}
