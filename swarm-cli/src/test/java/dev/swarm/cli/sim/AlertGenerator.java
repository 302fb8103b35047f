package dev.swarm.cli.sim;

/**
 * Adds alert receivers before a run's requests, and ends the run with a fault that lasts, or with
 * none.
 */
final class AlertGenerator {
  private final Choices choose;

  /** The usual delay makes a run long. */
  private final boolean usualDelay;

  AlertGenerator(Choices choose) {
    this.choose = choose;
    usualDelay = choose.random().oneIn(5);
  }

  String opening() {
    return "swarm alert add "
        + (usualDelay ? "" : "--after=60s ")
        + "ops http://receiver/"
        + choose.of("ok", "ok", "flaky")
        + "\nswarm alert add "
        + choose.of("--heartbeat", "--after=60s")
        + " spare http://receiver/ok\nswarm alert "
        + choose.of("test", "silence --for=100s", "rm")
        + " spare";
  }

  String ending() {
    int seconds = usualDelay ? 430 : 190;
    int first = choose.random().below(30) + 10;
    String wait =
        "\nsleep %ds\n%s\nsleep %ds\n"
            .formatted(first, choose.of("", "fault election managers"), seconds - first);
    String fault =
        "fault " + choose.of("crash", "power-off", "partition") + " --for=" + seconds + "s ";
    return "idle\n"
        + switch (choose.random().below(choose.setup().managers() > 1 ? 5 : 3)) {
          case 0 -> "sleep " + (seconds - 130) + "s\n";
          case 1 ->
              "swarm service create --name=crasher crasher:0 crash &"
                  + wait
                  + "swarm service rm crasher\n";
          case 2 -> fault + choose.host() + wait;
          case 3 -> fault + choose.manager() + wait;
          default -> fault + "manager-0 manager-" + choose.of("1", "2") + wait;
        }
        + "sleep 125s";
  }
}
