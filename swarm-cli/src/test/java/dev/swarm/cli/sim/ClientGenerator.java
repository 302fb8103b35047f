package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chooses the client that sends a generated request, and the consents that the user gives. */
record ClientGenerator(Choices choose) {
  private static final String LEAVE = "dev.swarm.leave-volumes=true";
  private static final String WRITERS = "dev.swarm.multiple-writers=true";
  private static final Pattern IN_DOCKER =
      Pattern.compile("swarm (service (create|update|rm)|node update|stack deploy)");

  /** Docker's client has no equivalent of these flags. */
  private static final Pattern OWN_FLAG = Pattern.compile("--(schedule|update-canary|with=)");

  private static final Pattern DEPLOY_OPTION =
      Pattern.compile(" --(ordered|rollback-on-failure|timeout=\\S+)");

  /**
   * Adapts a request. The lines of a request belong together, so only a single line changes more
   * than its settings.
   */
  String adapt(String request) {
    boolean defaults = choose.has(Feature.DEFAULTS);
    String text =
        defaults ? request.replaceAll(" --(reschedule-after=\\S+|move-volumes)", "") : request;
    if (text.isBlank() || text.contains("\n")) {
      return text;
    }
    ScriptLine line = ScriptLine.of(text);
    String name = line.name();
    if (defaults
        && IN_DOCKER.matcher(name).matches()
        && !OWN_FLAG.matcher(text).find()
        && choose.random().percent(65)) {
      return DEPLOY_OPTION
          .matcher(withConsents(line, text))
          .replaceAll("")
          .replace(name, name.replace("swarm", "docker"));
    }
    boolean mayUnmount = name.equals("swarm stack deploy") || text.contains(" --mount-");
    return withConsents(line, text)
        .replace(name, name + choose.maybe(mayUnmount ? 70 : 0, "--yes"));
  }

  private String withConsents(ScriptLine line, String text) {
    if (!choose.has(Feature.VOLUMES)) {
      return text;
    }
    int writers = choose.has(Feature.DEFAULTS) ? 0 : 25;
    int leave = line.has("move-volumes") ? 0 : 25;
    String name = line.name();
    return switch (name) {
      case "swarm service create" ->
          text.replace(name, name + choose.maybe(writers, "--label=" + WRITERS));
      case "swarm service update" ->
          text.replace(
              name,
              name
                  + choose.maybe(line.has("replicas") ? writers : 0, "--label-add=" + WRITERS)
                  + choose.maybe(line.has("constraint-add") ? leave : 0, "--label-add=" + LEAVE));
      case "swarm node update" ->
          text.replace(
              name,
              name + choose.maybe(text.contains("=drain") ? leave : 0, "--label-add=" + LEAVE));
      case "swarm stack deploy", "docker stack deploy" ->
          choose.maybe(line.variables().containsKey("DB_NODE") ? leave : 0, "CONSENT=leave-volumes")
              + " "
              + text;
      default -> text;
    };
  }

  /** Returns a line that gives up a volume or a host path of a removed node, or nothing. */
  String resolveLostData(Snapshot state) {
    Stream<String> volumes =
        Volumes.all(state).stream()
            .filter(copy -> !state.nodes().contains(copy.node()))
            .map(NodeVolume::name);
    Stream<String> paths =
        state.table(StoredKinds.PATH_HOMES).stream()
            .filter(home -> !state.nodes().contains(home.node()) && !home.state().getReleased())
            .flatMap(home -> home.state().getLocalPathsList().stream());
    return choose
        .among(Stream.concat(volumes, paths))
        .map(name -> choose.maybe(30, "swarm volume resolve " + name + "\n"))
        .orElse("");
  }
}
