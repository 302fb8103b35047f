package dev.swarm.core.control.service;

import dev.swarm.v1.CheckoutRecord;
import dev.swarm.v1.CheckoutRecord.Part;
import dev.swarm.v1.ProjectState;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Remembers the versions of a Compose project's parts that later deploys have replaced. They show
 * that a copy of the project is older, even if it has no git history and its files have new times.
 */
public final class ReplacedVersions {
  /** Each takes 8 bytes. */
  private static final int VERSIONS_MAX = 4000;

  private ReplacedVersions() {}

  /** Returns a version's entry in {@link ProjectState#getReplacedVersionsList}. */
  public static long idOf(String service, String name, long fingerprint) {
    return fingerprint ^ (((long) service.hashCode() << Integer.SIZE) + name.hashCode());
  }

  private static long idOf(Part part) {
    return idOf(part.getService(), part.getName(), part.getFingerprint());
  }

  /** Adds versions that a deploy replaces, and drops those that it brings back. */
  static void update(ProjectState.Builder project, Iterable<Part> old, CheckoutRecord deployed) {
    // A project without records was removed, and starts a new history.
    SequencedSet<Long> replaced = new LinkedHashSet<>();
    if (project.getCheckoutsCount() > 0) {
      replaced.addAll(project.getReplacedVersionsList());
    }
    old.forEach(part -> replaced.addLast(idOf(part)));
    deployed.getPartsList().forEach(part -> replaced.remove(idOf(part)));
    while (replaced.size() > VERSIONS_MAX) {
      replaced.removeFirst();
    }
    project.clearReplacedVersions().addAllReplacedVersions(replaced);
  }
}
