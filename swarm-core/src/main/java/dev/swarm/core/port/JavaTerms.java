package dev.swarm.core.port;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Rewords an error message for Java callers. Messages are written once, with the names of commands
 * and flags, because Docker's clients match on them and a manager does not know who reads its
 * reply. A command that has no Java method keeps its name.
 */
public final class JavaTerms {
  private record Term(Pattern pattern, String java) {}

  /** A command's argument, such as a name. */
  private static final String ARG = " ([^\\s'\"]+)";

  private static final String METHOD_AHEAD = "(?=[a-z]\\w+\\((?:\\)|\"|true|false|request|List))";

  private static final List<Term> TERMS =
      List.of(
          phrase("Use the \"docker info\" command", "Call status()"),
          phrase("use \"docker info\"", "call status()"),
          command("info", "status()"),
          command("health", "health()"),
          command("init", "init()"),
          command("init --force-new-cluster", "init(request.withForceNewCluster())"),
          command("join", "join()"),
          command("join --rejoin" + ARG, "rejoin(List.of(\"$1\"), \"\")"),
          command("join-token(?: manager)?", "joinTokens()"),
          command("leave", "leave(false)"),
          command("leave --force", "leave(true)"),
          command("unlock", "unlock()"),
          command("unlock-key", "unlockKey()"),
          command("update|ca --rotate", "updateCluster()"),
          command("update --advertise-addr" + ARG, "changeAddress(\"$1\", \"\")"),
          command("adopt", "adoption().adopt()"),
          command("adopt --(check|status|revert|finish)", "adoption().$1()"),
          command("node demote", "nodes().demote()"),
          command("node demote" + ARG, "nodes().demote(\"$1\")"),
          command("node update --availability(?: \\w+)?", "nodes().setAvailability()"),
          command(
              "node update --availability drain" + ARG, "nodes().setAvailability(\"$1\", DRAIN)"),
          command(
              "node update --availability active" + ARG, "nodes().setAvailability(\"$1\", ACTIVE)"),
          command("node maintain --(resume|status)", "maintenance().$1()"),
          command("service ps", "tasks().ofService()"),
          command("service ps --no-trunc" + ARG, "tasks().ofService(\"$1\")"),
          command("service update", "services().update()"),
          command("service update --force", "services().restart()"),
          command("service update --force" + ARG, "services().restart(\"$1\")"),
          command("service rollback" + ARG, "services().rollback(\"$1\")"),
          command("service run", "jobs().run()"),
          command("service (runs?)" + ARG, "jobs().$1(\"$2\")"),
          command("service promote", "updates().promote()"),
          command("service (promote|resume)" + ARG, "updates().$1(\"$2\")"),
          command("service rm --force" + ARG, "services().forceRemove(\"$1\")"),
          command("secret rotate", "secrets().rotate()"),
          command("stack deploy", "stacks().deploy()"),
          command("stack status" + ARG, "stacks().latestDeploy(\"$1\")"),
          command("stack history" + ARG, "stacks().history(\"$1\")"),
          command("stack rollback" + ARG + ARG, "stacks().rollback(\"$1\", $2, false)"),
          command("volume ls", "volumes().list()"),
          command("volume rm", "volumes().remove()"),
          command("volume rm" + ARG + " --node" + ARG, "volumes().onNode(\"$2\").remove(\"$1\")"),
          command("volume move" + ARG + ARG, "volumes().move(\"$1\", \"$2\")"),
          command("volume inspect" + ARG, "volumes().moveStatus(\"$1\")"),
          // Short flags need their context, because a message may quote a task's own error.
          phrase("use (?:`--force`|--force)(?= to (?:ignore|leave))", "call leave(true)"),
          phrase("Use `--force`(?= to (?:ignore|suppress))", "Call leave(true)"),
          phrase("(?<=first, or )use --force", "call forceRemove()"),
          phrase("use --force(?= to (?:delete|forget))", "call forceRemove()"),
          phrase("(?<=end it with )--abort", "maintenance().abort()"),
          phrase("(?<=use |without )--from(?= to (?:name|continue))", "AdoptRequest.withFrom()"),
          phrase("use --node, or", "name a node, or use"),
          phrase(
              "another daemon uses (.*): start this daemon",
              "another node uses $1: start this node"),
          phrase("(?<=^|different |another )--data-dir", "data directory"),
          phrase("(?<=specify one with )--advertise-addr", "the builder's advertise()"),
          flag("force-new-cluster", "InitRequest.withForceNewCluster()"),
          flag("no-exec", "exec(false)"),
          flag("rerun-jobs", "rerunJobs = true"),
          flag("rollback-on-failure", "DeployOptions.rollbackOnFailure()"),
          flag("allow-quorum-loss", "withQuorumLossAllowed(true)"),
          phrase("(?<=resume with )--allow-pending", "withPendingAllowed(true)"),
          flag("allow-pending", "allowPending()"),
          flag("leave-volumes", "leaveVolumes()"),
          flag("move-volumes", "moveVolumes()"),
          flag("stop-pinned", "stopPinned()"),
          flag("rebalance-after", "rebalanceAfter()"),
          flag("schedule-overlap replace", "JobSchedule.replacing()"),
          flag("schedule", "schedule()"),
          flag("mode replicated-job", "job()"),
          flag("conflicts", "conflicts()"),
          flag("with", "with()"),
          phrase("--system(?= \\(the label)", "system()"),
          phrase("--(?:on-disconnect|reschedule-after) \\((the label [^)]*)\\)", "$1"),
          // The commands above are methods now.
          phrase("\\brun " + METHOD_AHEAD, "call "),
          phrase("\\bRun " + METHOD_AHEAD, "Call "));

  private JavaTerms() {}

  /** Returns {@code message} with Java methods in place of commands and flags. */
  public static String of(String message) {
    String reworded = message;
    for (Term term : TERMS) {
      reworded = term.pattern().matcher(reworded).replaceAll(term.java());
    }
    return reworded;
  }

  /**
   * Docker's own texts put a command for this node in double quotes. In single quotes, {@code
   * docker} addresses a real Docker Engine, and stays.
   */
  private static Term command(String words, String java) {
    return phrase("(?:'|\"(?:docker )?)swarm (?:" + words + ")['\"]", java);
  }

  private static Term flag(String name, String java) {
    return phrase("(?<![\\w-])`?--" + name + "(?![\\w-])`?", java);
  }

  private static Term phrase(String regex, String java) {
    return new Term(Pattern.compile(regex), java);
  }
}
