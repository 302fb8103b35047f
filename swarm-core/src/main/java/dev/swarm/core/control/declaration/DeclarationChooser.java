package dev.swarm.core.control.declaration;

import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.model.spec.Schedule;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.progress.LiveCopies;
import dev.swarm.v1.DeclarationSet;
import dev.swarm.v1.VersionDeclaration;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Optional;

/** Chooses which of a service's declarations should be in effect. */
record DeclarationChooser(DeclarationSet set, LiveCopies copies) {
  /** Chooses among the declarations of live versions; empty if the service stays as it is. */
  Optional<VersionDeclaration> choose() {
    List<VersionDeclaration> live =
        set.getDeclarationsList().stream()
            .filter(each -> copies.versions().contains(each.getVersion()))
            .toList();
    if (live.isEmpty() || copies.agree()) {
      return live.stream().findFirst();
    }
    // A new copy may wait for such a job, for example a migration, before the next copy is
    // replaced.
    if (runsOnce(live.getLast().getSpec()) && !isRemovedLater(live.getLast())) {
      return Optional.of(live.getLast());
    }
    if (set.getServiceId().isEmpty()) {
      return live.stream().filter(each -> each.hasSpec() && !isRemovedLater(each)).findFirst();
    }
    if (isTooNew()) {
      return Optional.of(live.getFirst());
    }
    return live.stream()
        .filter(each -> each.getVersion() == set.getApplied().getVersion())
        .findFirst();
  }

  /**
   * Chooses for an embedded service that no live copy has declared or may run: an older
   * declaration, or else its removal.
   */
  Optional<VersionDeclaration> chooseIfUndeclared() {
    ServiceSpec spec = set.getApplied().getSpec();
    if (set.getServiceId().isEmpty() || !isTooNew() || !EmbeddedService.isEmbedded(spec)) {
      return Optional.empty();
    }
    return Optional.of(
        set.getDeclarationsList().reversed().stream()
            .filter(each -> each.getVersion() <= copies.versions().first())
            .findFirst()
            .orElse(VersionDeclaration.getDefaultInstance()));
  }

  static boolean runsOnce(ServiceSpec spec) {
    return ServiceMode.parse(spec).isJob() && Schedule.of(spec).isEmpty();
  }

  private boolean isTooNew() {
    return !copies.versions().isEmpty() && set.getApplied().getVersion() > copies.versions().last();
  }

  private boolean isRemovedLater(VersionDeclaration declaration) {
    return set.getDeclarationsList().stream()
        .filter(each -> !each.hasSpec() && each.getVersion() > declaration.getVersion())
        .anyMatch(removal -> removal.getVersion() <= copies.versions().last());
  }
}
