package dev.swarm.core.report.health;

import dev.swarm.core.model.DeclaredService;
import dev.swarm.core.progress.LiveCopies;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.DeclarationSet;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;

/** Reports the declarations of an application's services that do not take effect. */
final class DeclarationHealthRules {
  /** Until then, copies of different versions are taken for a deploy in progress. */
  private static final Duration DEPLOY_TIME = Duration.ofHours(1);

  private DeclarationHealthRules() {}

  static void check(Snapshot state, Instant now, ProblemList problems) {
    state.table(StoredKinds.DECLARED_SERVICES).stream()
        .sorted(Comparator.comparing(DeclaredService::id))
        .forEach(declared -> check(declared.declarations(), state, now, problems));
  }

  private static void check(DeclarationSet set, Snapshot state, Instant now, ProblemList problems) {
    String name = set.getName();
    if (!set.getRejection().isEmpty()) {
      problems.add(
          ProblemKind.DECLARATION_NOT_APPLIED,
          name,
          "the application's declaration of service %s was rejected (%s)"
              .formatted(name, set.getRejection()),
          "remove the cause, or deploy a corrected version; the leader retries");
      return;
    }
    LiveCopies copies = new LiveCopies(state, set);
    boolean waits =
        set.getDeclarationsList().stream()
            .filter(each -> copies.versions().contains(each.getVersion()))
            .anyMatch(each -> !each.getSpec().equals(DeclaredService.specInEffect(set)));
    if (waits && !copies.agree() && now.isAfter(copies.changedAt().plus(DEPLOY_TIME))) {
      problems.add(
          ProblemKind.DECLARATION_NOT_APPLIED,
          name,
          "a declaration of service %s waits, because the application's copies differ (%s)"
              .formatted(name, copies.describe()),
          "deploy one version to all copies");
    }
  }
}
