package dev.swarm.node.adopt;

import dev.swarm.core.loop.adopt.DockerState;
import dev.swarm.manager.adopt.DockerDirectory;
import dev.swarm.manager.adopt.DockerDirectoryException;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.InvalidUnlockKeyException;
import dev.swarm.worker.api.SwarmException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The Docker state to adopt. Failures are thrown as {@link SwarmException}.
 *
 * @param from the path at which Docker Engine expects the state
 * @param directory the state, at {@code from} or in the set-aside directory
 * @param isSetAside whether an earlier run of the adoption has renamed the directory
 */
record DockerSource(Path from, DockerDirectory directory, boolean isSetAside) {
  /**
   * Finds the state that {@code request} names. Without a path, that is the state of an unfinished
   * adoption, or else the engine's own.
   */
  static DockerSource locate(
      AdoptRequest request, Optional<JournalEntry> journal, LocalEngine.Observation engine) {
    Optional<Path> requested = request.from().map(DockerSource::canonical);
    Optional<AdoptionStatus.Source> earlier =
        journal
            .filter(entry -> entry.step() != JournalEntry.Step.FINISHED)
            .map(JournalEntry::source)
            .filter(source -> requested.map(path -> names(path, source)).orElse(true));
    if (earlier.isPresent() && new SetAsideDirectory(earlier.get().from()).exists()) {
      return new DockerSource(earlier.get().from(), open(earlier.get().setAside()), true);
    }
    Path from =
        earlier.map(AdoptionStatus.Source::from).or(() -> requested).orElseGet(() -> of(engine));
    return new DockerSource(from, open(from), false);
  }

  /** Whether {@code path} is the source's directory, under its original or its set-aside name. */
  static boolean names(Path path, AdoptionStatus.Source source) {
    Path canonical = canonical(path);
    return canonical.equals(source.from()) || canonical.equals(source.setAside());
  }

  private static Path of(LocalEngine.Observation engine) {
    Path directory = engine.swarmDirectory();
    if (Files.notExists(directory.resolve("certificates"))) {
      throw new InvalidRequestException(
          ("cannot find Docker's swarm state in %s: if this machine is a node of a Docker swarm,"
                  + " use --from to name the 'swarm' directory under the engine's data root")
              .formatted(directory));
    }
    return canonical(directory);
  }

  /** Resolves symbolic links, except in the last element, which is the one to be renamed. */
  private static Path canonical(Path path) {
    Path normal = path.normalize();
    Path parent = normal.getParent();
    if (parent == null) {
      throw new InvalidRequestException(path + " is not Docker's swarm directory");
    }
    try {
      return parent.toRealPath().resolve(normal.getFileName());
    } catch (IOException missing) {
      return normal; // opening the directory reports the cause
    }
  }

  static DockerDirectory open(Path path) {
    try {
      return DockerDirectory.open(path);
    } catch (DockerDirectoryException e) {
      throw translate(e);
    }
  }

  /** Reads a manager's cluster state. {@code unlockKey} may be empty. */
  DockerState readState(String unlockKey) {
    try {
      return directory.readState(Optional.of(unlockKey).filter(key -> !key.isEmpty()));
    } catch (DockerDirectoryException e) {
      throw translate(e);
    }
  }

  /** Whether a process holds a lock on one of the files. */
  boolean isInUse() {
    try {
      return directory.isInUse();
    } catch (DockerDirectoryException e) {
      throw translate(e);
    }
  }

  /** Whether a Docker Engine runs on this state. A locked or starting engine holds no file lock. */
  boolean isUsedBy(LocalEngine.Observation engine) {
    return isInUse() || (!isSetAside && engine.runs() && engine.owns(from));
  }

  /** Whether the engine's own directory is not this one, but holds the same node. */
  boolean isDuplicatedIn(LocalEngine.Observation engine) {
    if (!isSetAside && engine.owns(from)) {
      return false;
    }
    try {
      String own = DockerDirectory.open(engine.swarmDirectory()).identity().nodeId();
      return own.equals(directory.identity().nodeId());
    } catch (DockerDirectoryException noUsableState) {
      return false;
    }
  }

  static SwarmException translate(DockerDirectoryException e) {
    String message = String.valueOf(e.getMessage());
    return switch (e.reason()) {
      case LOCKED, WRONG_KEY -> new InvalidUnlockKeyException(message, e);
      case NOT_A_SWARM_DIRECTORY, NOT_A_MANAGER, DAMAGED, UNSUPPORTED_FORMAT, UNREADABLE ->
          new InvalidRequestException(message, e);
    };
  }
}
