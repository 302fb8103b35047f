package dev.swarm.cli.sim;

/** Generates the releases of a Compose project whose site has no update settings. */
final class ReleaseGenerator {
  static final String SERVICE = "store_web";

  private final Choices choose;
  private int tag;

  ReleaseGenerator(Choices choose) {
    this.choose = choose;
  }

  /** Returns the command that deploys a version. {@code variables} are those of release.yml. */
  static String deploy(int tag, String program, String variables) {
    return "TAG=%d WEB=%s%s swarm stack deploy --compose-file=release.yml store"
        .formatted(tag, program, variables);
  }

  /** Returns a command to run before a run's next request, or none. */
  String before() {
    if (choose.random().percent(55)) {
      return "";
    }
    String program = choose.of("serve", "serve", "listen-slowly", "start-slowly", "crash");
    String variables = choose.maybe(25, "REPLICAS=2") + choose.maybe(25, "MEMORY=1500M");
    return deploy(tag++, program, variables) + choose.maybe(50, "&") + "\n";
  }
}
