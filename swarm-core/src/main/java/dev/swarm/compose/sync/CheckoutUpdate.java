package dev.swarm.compose.sync;

import dev.swarm.compose.file.InPlaceFiles;
import dev.swarm.compose.file.PullSchedule;
import dev.swarm.compose.mount.KeptFiles;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.mount.ProjectFile;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.base.io.Reason;
import dev.swarm.v1.CheckoutRecord;
import dev.swarm.v1.CheckoutRecord.Part;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.UpdateProjectRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Collects what a command deploys from this checkout, and stores it for the next {@link
 * CheckoutComparison}.
 */
public final class CheckoutUpdate {
  private final CheckoutComparison comparison;
  private final CheckoutRecord.Builder record;
  private final Map<List<String>, Part> parts = new LinkedHashMap<>();

  public CheckoutUpdate(CheckoutComparison comparison) {
    this.comparison = comparison;
    record = comparison.newRecord();
  }

  public void add(String service, String name, long fingerprint) {
    add(Part.newBuilder().setService(service).setName(name).setFingerprint(fingerprint));
  }

  private void add(Part.Builder part) {
    parts.put(List.of(part.getService(), part.getName()), part.build());
  }

  /** Records a whole service, as a deploy sends it. */
  public void addService(String name, ServiceSpec spec, KeptFiles kept) {
    add(name, CheckoutComparison.DEFINITION, comparison.definition(name));
    add(name, CheckoutComparison.PORTABLE_DEFINITION, comparison.portableDefinition(name));
    String image = spec.getTask().getContainer().getImage();
    if (PushedReference.isPushed(image)) {
      add(name, CheckoutComparison.IMAGE, Fingerprints.of(image));
    }
    addFiles(name, comparison.filesOf(spec), kept::hasName);
  }

  /**
   * Records the sources that tasks mount in place from the project's directory on its node. Other
   * checkouts compare their own sources with this record.
   */
  public void addInPlace(InPlaceFiles files) {
    files
        .localPaths()
        .forEach((name, source) ->
            add(CheckoutComparison.SHARED, name, CheckoutComparison.inPlaceFingerprint(source)));
  }

  /**
   * Records a service's files, except those that keep their deployed version. A deployed file that
   * is neither kept nor among {@code files} is recorded as deleted.
   */
  public void addFiles(String service, List<ProjectFile> files, Predicate<ProjectFile> kept) {
    List<ProjectFile> sent = files.stream().filter(kept.negate()).toList();
    comparison.running(service).stream()
        .filter(kept.negate())
        .forEach(file -> add(service, file.name(), Fingerprints.NONE));
    if (record.getOwnDirectory()) {
      comparison.checkIgnored(sent);
    }
    for (ProjectFile file : sent) {
      add(
          Part.newBuilder()
              .setService(service)
              .setName(file.name())
              .setFingerprint(Fingerprints.ofContent(file.path()))
              .setAccess(Fingerprints.ofAccess(file.path()))
              .setIgnored(record.getOwnDirectory() && comparison.isIgnored(file.path())));
    }
  }

  /**
   * Records a volume's source. If the volume keeps newer files of another checkout, it has a
   * mixture of both checkouts' files, so this checkout's part is recorded as superseded too.
   */
  public void addVolume(SourceVolume volume) {
    if (volume.newestFile() != 0 && (!volume.keepsOthersFiles() || volume.isChanged())) {
      add(
          Part.newBuilder()
              .setService(CheckoutComparison.SHARED)
              .setName(volume.shown())
              .setFingerprint(volume.newestFile())
              .setSuperseded(volume.keepsOthersFiles()));
    }
  }

  /**
   * Marks as superseded each part that this checkout once recorded for these services, and that
   * this update has not added again.
   */
  public void removeOthers(Predicate<String> services) {
    comparison.ownParts().stream()
        .filter(
            part -> services.test(part.getService()) && !part.getName().equals(PullSchedule.PART))
        .filter(part -> !parts.containsKey(List.of(part.getService(), part.getName())))
        .forEach(
            part -> add(part.toBuilder().clearDeployedAt().clearFingerprint().setSuperseded(true)));
  }

  /**
   * Stores the collected parts, unless they are all recorded already. A failure is only a warning:
   * another checkout may then replace this deploy's changes without being asked.
   */
  public void store(ListVolumesResponse listing, ProjectCluster cluster) {
    if (parts.values().stream().noneMatch(this::isNew)) {
      return;
    }
    try {
      cluster.updateProject(
          UpdateProjectRequest.newBuilder()
              .setStack(listing.getProject().getStack())
              .setCheckout(record.addAllParts(parts.values()))
              .build());
    } catch (IOException | RuntimeException e) {
      cluster.warn(
          "cannot record what this checkout deploys, so other checkouts may replace it unnoticed: "
              + Reason.of(e));
    }
  }

  private boolean isNew(Part part) {
    return comparison
        .own(part.getService(), part.getName())
        .map(last ->
            part.getName().equals(PullSchedule.PART)
                || !last.toBuilder().clearDeployedAt().build().equals(part))
        .orElseGet(() ->
            part.getFingerprint() != Fingerprints.NONE
                || comparison.laterCheckout(part.getService(), part.getName()).isPresent());
  }
}
