package dev.swarm.core.control.service;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.ServiceNames;
import dev.swarm.v1.CheckoutRecord;
import dev.swarm.v1.CheckoutRecord.Part;
import dev.swarm.v1.CheckoutRecord.PartOrBuilder;
import dev.swarm.v1.ProjectState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Maintains what each checkout of a Compose project last deployed. */
final class CheckoutRecords {
  /** Every run of a CI job is a new checkout. */
  private static final int CHECKOUTS_MAX = 12;

  private static final int BYTES_MAX = 256 << 10;

  private CheckoutRecords() {}

  /** Stores a checkout's new parts, which supersede the same parts of the other checkouts. */
  static void add(ProjectState.Builder project, CheckoutRecord deployed, Instant now) {
    Set<List<String>> keys =
        deployed.getPartsList().stream().map(CheckoutRecords::key).collect(Collectors.toSet());
    Set<List<String>> changed =
        deployed.getPartsList().stream()
            .filter(part -> part.getFingerprint() != 0 || !part.getSuperseded())
            .map(CheckoutRecords::key)
            .collect(Collectors.toSet());
    List<Part> old =
        project.getCheckoutsList().stream()
            .flatMap(checkout -> checkout.getPartsList().stream())
            // A shared part's fingerprint is no version of its content.
            .filter(part -> changed.contains(key(part)) && !part.getService().isEmpty())
            .toList();
    ReplacedVersions.update(project, old, deployed);
    CheckoutRecord.Builder own = deployed.toBuilder().clearParts();
    List<CheckoutRecord> checkouts = new ArrayList<>();
    for (CheckoutRecord checkout : project.getCheckoutsList()) {
      if (checkout.getId() == deployed.getId()) {
        checkout.getPartsList().stream()
            .filter(part -> !keys.contains(key(part)))
            .forEach(own::addParts);
      } else {
        CheckoutRecord.Builder other = checkout.toBuilder();
        other.getPartsBuilderList().stream()
            .filter(part -> changed.contains(key(part)))
            .forEach(part -> part.setSuperseded(true));
        checkouts.add(other.build());
      }
    }
    deployed.getPartsList().stream()
        .filter(part -> part.getFingerprint() != 0)
        .forEach(part -> own.addParts(part.toBuilder().setDeployedAt(Durations.toWire(now))));
    checkouts.add(own.build());
    forgetOldest(checkouts);
    project.clearCheckouts().addAllCheckouts(checkouts);
  }

  private static List<String> key(PartOrBuilder part) {
    return List.of(part.getService(), part.getName());
  }

  /** The project's own directory goes last, because its record protects its files. */
  private static void forgetOldest(List<CheckoutRecord> checkouts) {
    Optional<CheckoutRecord> own =
        checkouts.reversed().stream().filter(CheckoutRecord::getOwnDirectory).findFirst();
    while (checkouts.size() > CHECKOUTS_MAX
        || checkouts.stream().mapToLong(CheckoutRecord::getSerializedSize).sum() > BYTES_MAX) {
      checkouts.remove(
          checkouts.size() > 1 && own.equals(Optional.of(checkouts.getFirst())) ? 1 : 0);
    }
  }

  /**
   * The project's own directory keeps its parts, because it still has the files after a {@code
   * down}.
   */
  static void removeService(ProjectState.Builder project, String service) {
    List<CheckoutRecord> checkouts = project.build().getCheckoutsList();
    project.clearCheckouts();
    for (CheckoutRecord checkout : checkouts) {
      List<Part> rest =
          checkout.getPartsList().stream()
              .filter(part ->
                  checkout.getOwnDirectory()
                      || !ServiceNames.matches(service, project.getStack(), part.getService()))
              .toList();
      if (rest.stream().anyMatch(part -> !part.getService().isEmpty())) {
        project.addCheckouts(checkout.toBuilder().clearParts().addAllParts(rest));
      }
    }
  }
}
