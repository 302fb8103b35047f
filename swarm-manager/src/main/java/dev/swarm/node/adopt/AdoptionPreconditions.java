package dev.swarm.node.adopt;

import dev.swarm.worker.api.NodePhase;
import docker.swarmkit.v1.NodeRole;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds what on this machine prevents an adoption. Each text gives the cause and the remedy. */
final class AdoptionPreconditions {
  private final AdoptionContext context;

  AdoptionPreconditions(AdoptionContext context) {
    this.context = context;
  }

  /** An earlier adoption that must be finished or reverted first. */
  Optional<String> earlierAdoption(AdoptRequest request) {
    return context.journal().read().flatMap(entry -> earlierAdoption(entry, request));
  }

  private static Optional<String> earlierAdoption(JournalEntry entry, AdoptRequest request) {
    AdoptionStatus.Source source = entry.source();
    return switch (entry.step()) {
      case STARTED ->
          request
              .from()
              .filter(path -> !DockerSource.names(path, source))
              .filter(path -> new SetAsideDirectory(source.from()).exists())
              .map(path ->
                  ("the adoption of %s was interrupted: run 'swarm adopt' without --from to"
                          + " continue it, or run 'swarm adopt --revert'")
                      .formatted(source.from()));
      case IMPORTED, RESUMED ->
          Optional.of(
              ("%s was already adopted, so Docker's state in %s is outdated: run 'swarm adopt"
                      + " --finish' or 'swarm adopt --revert'")
                  .formatted(source.from(), source.setAside()));
      case REVERTING -> Optional.of("a revert was interrupted: run 'swarm adopt --revert' again");
      case FINISHING ->
          Optional.of(
              "the deletion of Docker's state was interrupted: run 'swarm adopt --finish' again");
      case FINISHED -> Optional.empty();
    };
  }

  Optional<String> membership() {
    NodePhase phase = context.lifecycle().phase();
    return phase == NodePhase.INACTIVE
        ? Optional.empty()
        : Optional.of(
            "this node is already part of a swarm: first run 'swarm leave', which stops its tasks;"
                + " a manager needs --force, and the last manager erases that swarm");
  }

  /** Why the directory cannot be taken from Docker Engine. */
  List<String> directory(DockerSource source, LocalEngine.Observation engine) {
    List<String> obstacles = new ArrayList<>();
    if (source.isUsedBy(engine)) {
      boolean isManager = source.directory().identity().role() == NodeRole.MANAGER;
      obstacles.add(
          "Docker Engine is still running on %s: %s%s"
              .formatted(
                  source.directory().path(),
                  isManager ? "when it is the only manager, " : "",
                  "run 'swarm adopt --restart-docker', which stops it only if no data is lost"));
    } else if (engine.info().filter(LocalEngine.Info::isSwarmMember).isPresent()) {
      obstacles.add(
          ("this node's Docker Engine is a member of a Docker swarm, with its state in %s: adopt"
                  + " that directory instead, or make the engine leave its swarm")
              .formatted(engine.swarmDirectory()));
    } else if (!source.isSetAside() && engine.activatable() && engine.owns(source.from())) {
      obstacles.add(
          "Docker Engine is stopped, but systemd starts it again on the next connection to its"
              + " socket: "
              + LocalEngine.STOP);
    } else if (source.isDuplicatedIn(engine)) {
      obstacles.add(
          ("%s holds the same node as %s, so Docker Engine would rejoin the swarm under this"
                  + " node's ID: %s")
              .formatted(
                  engine.swarmDirectory(),
                  source.directory().path(),
                  source.isSetAside()
                      ? "move one of the two out of the engine's data root"
                      : "adopt the engine's directory instead, or move it out of the data root"));
    }
    if (!source.isSetAside()) {
      new SetAsideDirectory(source.from()).obstacle().ifPresent(obstacles::add);
    }
    Path own = context.lifecycle().directory().root();
    if (own.startsWith(source.from()) || source.from().startsWith(own)) {
      obstacles.add(
          "%s overlaps this daemon's own state in %s: start the daemon with another --data-dir"
              .formatted(source.from(), own));
    }
    return obstacles;
  }
}
