package dev.swarm.worker.data.volume;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.data.volume.VolumeMarks;
import dev.swarm.v1.AnonymousVolume;
import dev.swarm.v1.VolumeClaim;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeMark;
import dev.swarm.worker.data.volume.MarkStore.Copy;
import dev.swarm.worker.engine.EngineException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and advances the marks of this node's volumes. A {@link VolumeMark} identifies a copy's
 * data and its generation, so that a task never starts on an empty or outdated copy.
 *
 * <p>All methods block. This object's monitor guards the marks, and is not held during a call to
 * the engine.
 */
public final class NodeMarks {
  private static final Logger LOG = LoggerFactory.getLogger(NodeMarks.class);

  private final MarkStore store;
  private final RandomGenerator random;

  /**
   * The volumes without data whose task's container is being created. The engine may be copying an
   * image's files into them, which must not count as data. A name occurs once for each task.
   */
  private final List<String> filling = new ArrayList<>();

  public NodeMarks(MarkStore store, RandomGenerator random) {
    this.store = store;
    this.random = random;
  }

  VolumeInventory inventory() {
    Map<String, VolumeMark> marks = new TreeMap<>();
    List<AnonymousVolume> anonymous = new ArrayList<>();
    List<Copy> copies = store.list();
    for (Copy copy : copies) {
      VolumeMark.Builder mark = VolumeMark.newBuilder();
      try {
        if (copy.isPlain()) {
          copy.origin().ifPresent(anonymous::add);
          mark.setUnfinished(copy.unfinished()).mergeFrom(identify(copy));
        }
        if (mark.getDataId() != 0 || mark.getUnfinished() != 0 || !copy.isPlain()) {
          marks.put(copy.name(), mark.build());
        }
      } catch (IOException e) {
        marks.put(copy.name(), mark.build());
      }
    }
    VolumeInventory.Builder inventory =
        VolumeInventory.newBuilder().setTruncated(marks.size() > VolumeMarks.REPORTED_MAX);
    marks.entrySet().stream()
        .sorted(
            Map.Entry.comparingByValue(
                Comparator.comparingLong(VolumeMark::getUnfinished)
                    .thenComparingLong(VolumeMark::getGeneration)
                    .reversed()))
        .limit(VolumeMarks.REPORTED_MAX)
        .forEach(entry -> inventory.putMarks(entry.getKey(), entry.getValue()));
    anonymous.stream()
        .filter(volume -> inventory.containsMarks(volume.getName()))
        .sorted(Comparator.comparing(AnonymousVolume::getName))
        .limit(VolumeMarks.REPORTED_MAX)
        .forEach(inventory::addAnonymous);
    List<String> unmarked =
        copies.stream()
            .map(Copy::name)
            .filter(name -> inventory.getMarksOrDefault(name, VolumeMarks.NONE).getDataId() == 0)
            .sorted()
            .toList();
    if (unmarked.size() <= VolumeMarks.REPORTED_MAX) {
      inventory.getUnmarkedBuilder().addAllNames(unmarked);
    }
    return inventory.build();
  }

  /** Returns a copy's mark. Files that the swarm has not seen before get a new data ID. */
  private synchronized VolumeMark identify(Copy copy) throws IOException {
    Optional<VolumeMark> stored = copy.mark();
    if (stored.isPresent() || filling.contains(copy.name()) || !copy.hasFiles()) {
      return stored.orElse(VolumeMarks.NONE);
    }
    VolumeMark found = VolumeMark.newBuilder().setDataId(newId()).build();
    copy.store(found);
    return found;
  }

  private long newId() {
    return random.nextLong(1, Long.MAX_VALUE);
  }

  /** Checks a task's volumes before its container is created, and returns those without data. */
  List<String> beforeCreation(List<VolumeClaim> claims) {
    List<String> empty =
        claims.stream()
            .filter(claim -> check(claim, store.find(claim.getName()), false))
            .map(VolumeClaim::getName)
            .toList();
    synchronized (this) {
      filling.addAll(empty);
    }
    return empty;
  }

  /**
   * Gives an empty mark to each volume that the engine has just filled from an image, so that those
   * files do not count as data. {@code empty} is the result of {@link #beforeCreation}.
   */
  void afterCreation(List<String> empty) {
    for (String name : empty) {
      try {
        Copy copy = store.find(name).filter(Copy::isPlain).orElse(null);
        synchronized (this) {
          if (copy != null && copy.mark().isEmpty() && copy.hasFiles()) {
            copy.store(VolumeMarks.NONE);
          }
        }
      } catch (IOException | RuntimeException e) {
        LOG.debug("cannot mark the new volume {}: {}", name, Reason.of(e));
      } finally {
        synchronized (this) {
          filling.remove(name);
        }
      }
    }
  }

  /**
   * Checks a task's volumes again, and advances the marks of those that the task writes, which
   * makes them the newest copies.
   */
  void beforeStart(List<VolumeClaim> claims) {
    claims.forEach(claim -> check(claim, store.find(claim.getName()), claim.getGeneration() != 0));
  }

  /** Throws if the copy lacks the task's data. Returns whether the copy had no data. */
  private synchronized boolean check(VolumeClaim claim, Optional<Copy> copy, boolean writes) {
    if (copy.isPresent() && !copy.get().isPlain()) {
      return false;
    }
    VolumeMark mark = VolumeMarks.NONE;
    try {
      long unfinished = copy.isPresent() ? copy.get().unfinished() : 0;
      if (unfinished != 0 && unfinished != claim.getAcceptsUnfinished()) {
        throw new EngineException(
            "the restore of volume %s on this node is unfinished; see 'swarm health'"
                .formatted(claim.getName()));
      }
      mark = copy.isPresent() ? identify(copy.get()) : mark;
      if (VolumeMarks.lacks(mark, claim.getExpected(), claim.getRestoredAt())) {
        throw new EngineException(
            "volume %s on this node is %s; see 'swarm volume ls'"
                .formatted(
                    claim.getName(), mark.getDataId() == 0 ? "gone" : "not the latest copy"));
      }
      if (writes && copy.isPresent()) {
        copy.get().store(VolumeMarks.written(mark, claim, this::newId));
      }
      if (unfinished != 0) {
        copy.orElseThrow().storeUnfinished(0);
      }
    } catch (IOException e) {
      // A failure to write the mark, as on a full disk, does not stop the task. The exception is a
      // copy that is marked as the source of a move: a later move could take it for outdated, and
      // overwrite the task's writes.
      String problem = "cannot mark volume %s: %s".formatted(claim.getName(), Reason.of(e));
      if (mark.getSent() != 0) {
        throw new EngineException(problem, e);
      }
      LOG.warn("{}", problem);
      return false;
    }
    return mark.getDataId() == 0;
  }

  /** Marks a move's source as superseded, and returns the mark for the destination. */
  synchronized VolumeMark send(Copy copy, long generation) throws IOException {
    VolumeMark old = identify(copy);
    VolumeMark sent =
        VolumeMarks.sent(
            old.getDataId() == 0 ? old.toBuilder().setDataId(newId()).build() : old, generation);
    copy.store(sent);
    return VolumeMarks.received(sent);
  }
}
