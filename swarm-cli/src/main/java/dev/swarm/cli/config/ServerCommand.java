package dev.swarm.cli.config;

import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.terminal.Flag;
import java.util.List;
import java.util.Locale;

/** The commands that need the full installation. The client uses their definitions for help. */
public enum ServerCommand {
  DAEMON(
      "Run a node of a swarm",
      "Run a node of a swarm: it serves clients on its socket and runs tasks."),
  DASHBOARD(
      "Serve the web dashboard",
      "Serve the web dashboard and print a single-use sign-in link.\n"
          + "Listens on 127.0.0.1 until Ctrl-C. Press Enter for a new link."),
  DEMO(
      "Run a demo swarm on this machine",
      "Start a swarm of three daemons on this machine, without root or Docker, run a small web"
          + " server on it, switch one node off and watch the swarm repair itself.\n"
          + "Takes less than a minute and removes everything afterwards, also on Ctrl-C.");

  /** The flags that all three commands accept, and that their help omits. */
  public static final List<Flag> STANDARD_FLAGS =
      List.of(
          Flag.toggle("help", "Print the help and quit").withLetter('h'),
          Flag.toggle("version", "Print the version and quit").withLetter('V'));

  private final String summary;
  private final String description;

  ServerCommand(String summary, String description) {
    this.summary = summary;
    this.description = description;
  }

  /** Returns the command's name, such as {@code daemon}. */
  public String path() {
    return name().toLowerCase(Locale.ROOT);
  }

  public String summary() {
    return summary;
  }

  public String description() {
    return description;
  }

  public List<Flag> flags() {
    return switch (this) {
      case DAEMON -> DaemonOption.flags();
      case DASHBOARD ->
          List.of(
              Flag.value("host", "URL", "Manager daemon to connect to")
                  .withLetter('H')
                  .withDefault("SWARM_HOST, or " + Endpoint.DEFAULT),
              Flag.value("context", "NAME", "Stored context to use").withLetter('c'),
              Flag.value("port", "PORT", "Port to listen on at 127.0.0.1")
                  .withDefault("a free port"));
      case DEMO ->
          List.of(
              Flag.toggle(
                  "engine",
                  "Run a stack of containers on three Docker Engines in network namespaces"
                      + " (requires root)"),
              Flag.toggle("keep", "Keep the swarm running after the demo, until Ctrl-C"),
              Flag.value("port", "PORT", "Port of the demo web server on 127.0.0.1")
                  .withDefault("8080, or a free port"));
    };
  }
}
