package dev.swarm.compose.takeover;

import dev.swarm.compose.mount.AdoptedContainer;
import dev.swarm.compose.mount.Inspected;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.core.model.wire.Excerpt;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Rejects an adoption whose tasks would fail their health checks. Docker Compose lets an unhealthy
 * container serve, but an adoption would wait for its task until the timeout, with the project
 * down.
 */
record AdoptedHealth(ProjectDeploy deploy, ContainerComparison check, TakeoverCluster cluster) {
  private static final int OUTPUT_BYTES_MAX = 300;
  private static final int POLLS_MAX = 1500;

  /** What a shell or the engine says about a missing program. */
  private static final Pattern MISSING_PROGRAM =
      Pattern.compile("(?m): (command )?not found$|executable file not found");

  void requireNoFailure() {
    checked().forEach(this::requireNoFailure);
  }

  /** Waits for the containers whose checks have had no result yet. They serve meanwhile. */
  void awaitFirstResults() throws IOException {
    List<AdoptedContainer> starting = checked().filter(AdoptedHealth::isStarting).toList();
    if (!starting.isEmpty()) {
      cluster.report("Waiting for the health check of container " + starting.getFirst().name());
    }
    for (int poll = 0; !starting.isEmpty(); poll++) {
      if (poll == POLLS_MAX) {
        throw deploy
            .origin()
            .cannotAdopt(
                "container %s has not passed its health check yet; try again when it is healthy"
                    .formatted(starting.getFirst().name()));
      }
      cluster.pause();
      List<AdoptedContainer> now =
          Inspected.all(cluster, "container", starting.stream().map(AdoptedContainer::id).toList())
              .stream()
              .map(AdoptedContainer::new)
              .filter(AdoptedContainer::isRunning)
              .toList();
      now.forEach(this::requireNoFailure);
      starting = now.stream().filter(AdoptedHealth::isStarting).toList();
    }
  }

  private Stream<AdoptedContainer> checked() {
    return deploy.origin().replaced().stream()
        .filter(container -> container.isRunning() && !status(container).matches("|healthy"))
        .filter(this::keepsItsCheck);
  }

  private static String status(AdoptedContainer container) {
    return container.details().text("State", "Health", "Status");
  }

  private static boolean isStarting(AdoptedContainer container) {
    return status(container).equals("starting");
  }

  /** The user may have repaired the check in the Compose file since. */
  private boolean keepsItsCheck(AdoptedContainer container) {
    List<String> planned =
        check.serviceOf(container).getTask().getContainer().getHealthcheck().getTestList();
    List<String> test =
        planned.isEmpty()
            ? Inspected.image(cluster, container.imageId())
                .map(AdoptedHealth::testOf)
                .orElse(List.of())
            : planned;
    return test.equals(testOf(container.details()));
  }

  private static List<String> testOf(Inspected containerOrImage) {
    return containerOrImage.at("Config", "Healthcheck", "Test").texts();
  }

  private void requireNoFailure(AdoptedContainer container) {
    List<Inspected> log = container.details().at("State", "Health", "Log").items();
    String output = log.isEmpty() ? "" : log.getLast().text("Output").strip();
    boolean cannotPass = isStarting(container) && MISSING_PROGRAM.matcher(output).find();
    if (cannotPass || status(container).equals("unhealthy")) {
      throw deploy
          .origin()
          .cannotAdopt(
              "container %s fails its health check (%s), so its task would not become ready. Correct \"healthcheck:\" of service %s, or set \"disable: true\" there. If the image lacks a program, add it and run 'docker compose up -d --build' first"
                  .formatted(
                      container.name(),
                      output.isEmpty()
                          ? "no output"
                          : Excerpt.of(output.replaceAll("\\s+", " "), OUTPUT_BYTES_MAX),
                      container.service()));
    }
  }
}
