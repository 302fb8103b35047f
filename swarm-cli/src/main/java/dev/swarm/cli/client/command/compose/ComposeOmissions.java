package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.terminal.Flag;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists the commands and flags of Docker Compose that {@code swarm compose} does not declare. */
final class ComposeOmissions {
  enum Treatment {
    /** The flag has no effect in a swarm, or only changes the look of progress output. */
    IGNORED,
    ALIAS,
    REFUSED
  }

  /**
   * The treatment of some flags.
   *
   * @param names separated by spaces, each as {@code [LETTER/]NAME}, with a final {@code =} if it
   *     takes a value
   * @param instead the declared flag that an alias stands for, or the advice of a refusal
   */
  record Rule(String names, Treatment treatment, String instead) {
    Stream<Flag> flags() {
      return Stream.of(names.split(" ", -1))
          .map(text -> {
            String name = text.replaceAll("^./|=$", "");
            Flag flag = text.endsWith("=") ? Flag.list(name, "", "") : Flag.toggle(name, "");
            return text.charAt(1) == '/' ? flag.withLetter(text.charAt(0)) : flag;
          });
    }
  }

  /** For every command. The project's flags are here for the commands that read no project. */
  static final List<Rule> GLOBAL =
      List.of(
          ignored("ansi= no-ansi compatibility progress="),
          ignored("env-file= file= profile= project-directory= project-name="),
          refused(
              "parallel=",
              "up to four images are built at a time; for fewer, run 'swarm compose build SERVICE'"
                  + " for each"),
          refused(
              "all-resources",
              "use the object in a service, or create it with a command such as 'swarm network"
                  + " create'"),
          refused("dry-run", "only 'swarm compose up --dry-run' prints a plan"));

  private static final String NO_BUILD =
      "omit it, because unchanged images come from the build cache, or set \"build: !reset null\""
          + " in an override file";

  private ComposeOmissions() {}

  /** Returns what to use instead of a command. */
  static Optional<String> ofCommand(String verb) {
    return Optional.ofNullable(
        switch (verb) {
          case "attach" -> "use 'swarm compose logs --follow' or 'swarm compose exec'";
          case "bridge", "publish" -> "run it with 'docker compose', which needs no swarm";
          case "commit", "export" ->
              "run the docker command of that name on the task's node, or use 'swarm compose cp'";
          case "events" -> "use 'swarm events --follow PROJECT'";
          case "images" -> "use 'swarm stack services PROJECT' or 'swarm compose config --images'";
          case "pause" -> "use 'swarm compose stop'";
          case "unpause" -> "use 'swarm compose start'";
          case "port" -> "'swarm stack services PROJECT' lists the published ports";
          case "push" ->
              "'swarm compose up' sends the images to the swarm; for a registry, run 'docker push'";
          case "scale" -> "use 'swarm compose up --scale SERVICE=REPLICAS'";
          case "stats" -> "use 'swarm stats'";
          case "top" -> "use 'swarm compose exec SERVICE ps'";
          case "volumes" -> "use 'swarm volume ls'";
          case "wait" -> "use 'swarm compose run --rm SERVICE', which returns the exit code";
          case "watch" -> "run 'swarm compose up' after each edit";
          default -> null;
        });
  }

  static List<Rule> ofFlags(String verb) {
    return switch (verb) {
      case "build" ->
          List.of(
              ignored("force-rm compress"),
              refused("builder=", "set the variable BUILDX_BUILDER"),
              refused("check print", "run 'docker buildx bake' with this flag"),
              refused(
                  "m/memory= provenance= sbom=",
                  "run 'docker build' with this flag, and replace \"build:\" with \"pull_policy:"
                      + " never\""),
              refused(
                  "push",
                  "'swarm compose up' sends the images to the swarm; for a registry, run 'docker"
                      + " push'"));
      case "config" ->
          List.of(
              refused("o/output=", "redirect the output to the file"),
              refused(
                  "hash=", "to see which services have changed, run 'swarm compose up --dry-run'"),
              refused(
                  "lock-image-digests resolve-image-digests",
                  "a deploy pins the digests; see them with 'swarm service inspect'"),
              refused(
                  "environment variables models no-consistency no-env-resolution no-interpolate"
                      + " no-normalize no-path-resolution",
                  "run 'docker compose config' with this flag, which needs no engine"));
      case "cp" ->
          List.of(
              refused("all", "copy to each job by its name, such as web-run-1"),
              refused("a/archive", "to keep the owners, use 'swarm compose exec -T' with tar"),
              refused("L/follow-link", "give the path of the link's target"));
      case "create" ->
          List.of(ignored("quiet-pull"), alias("y/yes", "yes=true"), refused("no-build", NO_BUILD));
      case "exec" ->
          List.of(refused("privileged", "set \"privileged:\" or \"cap_add:\" in the Compose file"));
      case "kill" ->
          List.of(
              refused(
                  "remove-orphans",
                  "without SERVICE, orphans are killed too; remove them with 'swarm compose rm'"));
      case "logs" ->
          List.of(
              ignored("no-color"),
              alias("no-log-prefix", "raw=true"),
              refused("index=", "run 'swarm service logs TASK' with an ID from 'swarm compose ps'"),
              refused("until=", "pass --timestamps, and filter the output"));
      case "ls" ->
          List.of(
              ignored("a/all"),
              alias("q/quiet", "format={{.Name}}"),
              refused("filter=", "filter the output with grep"));
      case "ps" ->
          List.of(refused("orphans", "orphans are always listed; to omit them, name the services"));
      case "pull" ->
          List.of(
              ignored("ignore-buildable"),
              refused(
                  "ignore-pull-failures",
                  "a failure does not stop the other lookups; append '|| true' to ignore the exit"
                      + " code"),
              refused("include-deps", "name the dependencies too, or name no service"),
              refused(
                  "policy=",
                  "'pull' always looks up the tags, and 'swarm compose up' pulls missing images"));
      case "run" ->
          List.of(
              refused("p/publish-or-project=", "for a number, use --publish or --project-name"));
      case "start" ->
          List.of(
              ignored("wait"),
              refused("wait-timeout=", "run 'swarm compose up --wait --wait-timeout'"));
      case "up" ->
          List.of(
              ignored("no-color no-log-prefix no-attach= menu quiet-build quiet-pull timestamps"),
              alias("y/yes", "yes=true"),
              refused(
                  "abort-on-container-exit abort-on-container-failure exit-code-from=",
                  "run 'swarm compose run --rm SERVICE', which returns the exit code, and then"
                      + " 'swarm compose down'"),
              refused(
                  "always-recreate-deps", "pass --force-recreate, and name the dependencies too"),
              refused(
                  "attach= attach-dependencies", "run 'swarm compose logs --follow' afterwards"),
              refused("no-build", NO_BUILD),
              refused(
                  "no-recreate",
                  "run 'swarm compose create --no-recreate', and then 'swarm compose start'"),
              refused("no-start", "run 'swarm compose create'"),
              refused(
                  "t/timeout=", "set \"stop_grace_period:\", or run 'swarm compose stop -t' first"),
              refused("w/watch", "run 'swarm compose up' after each edit"));
      default -> List.of();
    };
  }

  private static Rule ignored(String names) {
    return new Rule(names, Treatment.IGNORED, "");
  }

  private static Rule alias(String names, String declared) {
    return new Rule(names, Treatment.ALIAS, declared);
  }

  private static Rule refused(String names, String advice) {
    return new Rule(names, Treatment.REFUSED, advice);
  }
}
