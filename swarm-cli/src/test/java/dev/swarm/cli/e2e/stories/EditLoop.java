package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.LatencyRecorder;
import dev.swarm.testing.ComposeFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** Times one program's commands on a project of three built services with health checks. */
final class EditLoop {
  private static final String UP = "up --build --wait";
  private static final String PROJECT =
      """
      == compose.yaml
      x-service: &service
        init: true
        healthcheck: {test: "wget -qO- 127.0.0.1", interval: 1s}
      services:
        api: {<<: *service, build: api}
        web: {<<: *service, build: web}
        worker: {<<: *service, build: worker}
      """;
  private static final String SERVICE =
      """
      == NAME/Dockerfile
      FROM busybox
      COPY index.html /www/
      CMD ["httpd", "-f", "-h", "/www"]
      == NAME/index.html
      NAME
      """;

  final LatencyRecorder edited = new LatencyRecorder();
  final LatencyRecorder unchanged = new LatencyRecorder();
  final LatencyRecorder listed = new LatencyRecorder();

  private final Host server;
  private final Path project;
  private final String program;
  private final Function<String, CommandResult> shell;

  /**
   * Deploys the project.
   *
   * @param shell runs a bash script on the client
   */
  EditLoop(Host server, Path project, String program, Function<String, CommandResult> shell)
      throws IOException {
    this.server = server;
    this.project = project;
    this.program = program;
    this.shell = shell;
    ComposeFixture.write(project, PROJECT);
    for (String service : List.of("api", "web", "worker")) {
      ComposeFixture.write(project, SERVICE.replace("NAME", service));
    }
    run(UP);
  }

  void measure() throws Exception {
    String page = edit();
    edited.measure(() -> run(UP));
    String web = server.docker("ps", "-q", "--filter=name=web", "--filter=health=healthy").line();
    assertEquals(page, server.docker("exec", web, "cat", "/www/index.html").ok());

    String containers = server.docker("ps", "-q").ok();
    unchanged.measure(() -> run(UP));
    assertEquals(containers, server.docker("ps", "-q").ok());
    listed.measure(() -> run("ps"));
  }

  /** Runs each command once more, because the tracing takes time. */
  void printTimelines() throws IOException {
    var _ = edit();
    CommandTimeline timeline = new CommandTimeline(server, shell);
    timeline.print("after an edit: " + program + " " + UP, script(UP));
    timeline.print("unchanged: " + program + " " + UP, script(UP));
    timeline.print(program + " ps", script("ps"));
  }

  private String edit() throws IOException {
    String page = "version " + System.nanoTime();
    Files.writeString(project.resolve("web/index.html"), page);
    return page;
  }

  private void run(String command) {
    shell.apply(script(command)).ok();
  }

  private String script(String command) {
    return "env -C %s DOCKER_BUILDKIT=0 %s %s".formatted(project, program, command);
  }
}
