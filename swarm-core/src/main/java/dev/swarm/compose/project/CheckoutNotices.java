package dev.swarm.compose.project;

import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.InPlaceFiles;
import dev.swarm.compose.local.SourceMessages;
import dev.swarm.compose.mount.KeptFiles;
import dev.swarm.compose.mount.ProjectBinds;
import dev.swarm.compose.mount.ProjectFile;
import dev.swarm.compose.sync.CheckoutComparison;
import dev.swarm.compose.sync.Fingerprints;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.CheckoutRecord;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.StackPlan;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says what a deploy holds back, and which work of another checkout it replaces. */
public final class CheckoutNotices {
  private final CheckoutComparison comparison;
  private final ComposeProject project;
  private final StackNamespace stack;
  private final Set<String> undone = new LinkedHashSet<>();
  private final Set<String> replaced = new TreeSet<>();
  private final Set<String> removed = new TreeSet<>();
  private final List<String> warnings = new ArrayList<>();

  CheckoutNotices(
      CheckoutComparison comparison,
      ComposeProject project,
      StackNamespace stack,
      KeptFiles kept,
      StackPlan plan,
      ProjectBinds binds) {
    this.comparison = comparison;
    this.project = project;
    this.stack = stack;
    heldBack(comparison, kept, project).ifPresent(warnings::add);
    project
        .inPlace()
        .filter(files -> !files.isHere())
        .ifPresent(files -> checkInPlace(files, kept));
    for (StackPlan.Service service : plan.getServicesList()) {
      if (service.hasBefore() && service.getAction() != DeployStep.Action.UNCHANGED) {
        check(service, binds);
      }
    }
    if (!replaced.isEmpty()) {
      warnings.add(
          "This deploy replaces files that git ignores: " + SourceMessages.abridged(replaced));
    }
    if (!removed.isEmpty()) {
      warnings.add(
          "This deploy removes files that git ignores: " + SourceMessages.abridged(removed));
    }
  }

  /**
   * Returns a warning about the files that keep the version from the project's directory on its
   * node, although this checkout has another. Only {@code --send} replaces them.
   */
  static Optional<String> heldBack(
      CheckoutComparison comparison, KeptFiles kept, ComposeProject project) {
    Set<String> held =
        kept.running().stream()
            .filter(
                file -> comparison.isProtected(file) && comparison.differsFromOwnDirectory(file))
            .map(file -> comparison.shown(file.path()))
            .collect(Collectors.toCollection(TreeSet::new));
    return held.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "The tasks keep their version of %s, which came from %s, and which git does not share with this checkout. To replace or remove such a file, pass --send PATH."
                .formatted(
                    SourceMessages.abridged(held), project.inPlace().orElseThrow().location()));
  }

  private void checkInPlace(InPlaceFiles files, KeptFiles kept) {
    files
        .localPaths()
        .forEach((name, source) -> {
          if (InPlaceFiles.hasContent(source) && !comparison.matchesOwnDirectory(name, source)) {
            warnings.add(
                files.describeUnsent(name)
                    + (kept.onNode().contains(source)
                        ? "; to use them instead, pass --send " + name
                        : ""));
          }
        });
  }

  private void check(StackPlan.Service service, ProjectBinds binds) {
    String name = stack.descope(service.getName());
    boolean behind = comparison.isBehind(name, CheckoutComparison.DEFINITION);
    if (!service.hasAfter()) {
      if (behind
          && comparison.own(name, CheckoutComparison.DEFINITION).isEmpty()
          && (!comparison.ownParts().isEmpty()
              || comparison.hasOlderCommit(name, CheckoutComparison.DEFINITION))) {
        undone.add(
            "%s: is removed, although %s has added it since this checkout deployed"
                .formatted(name, comparison.describeLater(name)));
      }
      return;
    }
    Set<String> older = new LinkedHashSet<>(checkFiles(name, service));
    Set<String> changes = ServiceChanges.fields(service);
    changes.removeAll(Set.of("files", "new tasks"));
    String image = service.getAfter().getTask().getContainer().getImage();
    if (PushedReference.isPushed(image) && changes.remove("image")) {
      binds.embedded().stream()
          .filter(layer ->
              layer.service().equals(name) && behind && comparison.isIgnored(layer.source()))
          .forEach(layer -> replaced.add(comparison.shown(layer.source())));
      if (comparison.hasOlderCommit(name, CheckoutComparison.IMAGE)
          || comparison.isReplacedVersion(name, CheckoutComparison.IMAGE, Fingerprints.of(image))
          || comparison
              .own(name, CheckoutComparison.IMAGE)
              .filter(
                  part -> part.getSuperseded() && part.getFingerprint() == Fingerprints.of(image))
              .isPresent()) {
        older.add("image");
      }
    }
    if (behind && changes.contains("environment")) {
      checkEnvironment(name);
    }
    if (behind && !comparison.isDefinitionEdited(name)) {
      older.addAll(withoutStopAndPull(service, changes));
    }
    if (!older.isEmpty()) {
      undone.add(
          "%s: returns to this checkout's older version of %s, which %s has changed since"
              .formatted(name, SourceMessages.abridged(older), comparison.describeLater(name)));
    }
  }

  /**
   * Returns the changes without those that {@code compose stop} or {@code compose pull} can
   * explain. Those do not come from any checkout's files.
   */
  public static Set<String> withoutStopAndPull(StackPlan.Service service, Set<String> changes) {
    Set<String> rest = new LinkedHashSet<>(changes);
    if (ProjectStops.isStopped(service.getBefore())) {
      rest.removeAll(Set.of("replicas", "placement", "replicated_job"));
    }
    if (ProjectControl.tagOf(service.getBefore())
        .equals(ProjectControl.tagOf(service.getAfter()))) {
      rest.removeAll(Set.of("image", "placement"));
    }
    return rest;
  }

  /**
   * Returns the files that the deploy would return to an older version: another checkout has
   * changed them, and this one has not. Also collects the changed files that git ignores.
   */
  private List<String> checkFiles(String name, StackPlan.Service service) {
    Map<String, ProjectFile> before = byName(comparison.running(name));
    Map<String, ProjectFile> after = byName(comparison.filesOf(service.getAfter()));
    List<ProjectFile> changed =
        before.values().stream()
            .filter(file ->
                !file.id().equals(after.getOrDefault(file.name(), file).id())
                    || (!after.containsKey(file.name()) && !staysInPlace(file)))
            .toList();
    comparison.checkIgnored(changed);
    for (ProjectFile file : changed) {
      if (comparison.isIgnored(file)) {
        (Files.exists(file.path()) && (after.containsKey(file.name()) || !file.isDeclared())
                ? replaced
                : removed)
            .add(comparison.shown(file.path()));
      }
    }
    return Stream.concat(
            changed.stream(),
            after.values().stream().filter(file -> !before.containsKey(file.name())))
        .filter(file ->
            (comparison.isBehind(name, file.name()) || comparison.hasReplacedVersion(file))
                && !comparison.isEdited(file)
                && !comparison.isForced(file.path()))
        .map(file -> comparison.shown(file.path()))
        .toList();
  }

  private boolean staysInPlace(ProjectFile file) {
    return project
        .inPlace()
        .filter(files -> files.localPaths().containsValue(file.source()))
        .isPresent();
  }

  private static Map<String, ProjectFile> byName(List<ProjectFile> files) {
    Map<String, ProjectFile> byName = new TreeMap<>();
    files.forEach(file -> byName.put(file.name(), file));
    return byName;
  }

  /**
   * Reports a changed environment that may come from an env file that git ignores, such as a
   * developer's own {@code .env}. Unlike a mounted file, the variables cannot keep their deployed
   * values, because they are part of the service's spec.
   */
  private void checkEnvironment(String name) {
    List<String> files =
        project.loader().shared().envFiles.stream()
            .filter(
                file -> file.startsWith(project.loader().folder()) && comparison.isIgnored(file))
            .map(comparison::shown)
            .toList();
    if (files.isEmpty()) {
      return;
    }
    String text =
        "%s: gets other variables than %s deployed; they may come from %s, which git ignores"
            .formatted(name, comparison.describeLater(name), SourceMessages.abridged(files));
    boolean ofProduction =
        comparison
            .laterCheckout(name, CheckoutComparison.DEFINITION)
            .filter(CheckoutRecord::getOwnDirectory)
            .isPresent();
    (ofProduction ? undone : warnings).add(text);
  }

  /** Describes the changes that may undo another checkout's deploy by accident. */
  Collection<String> undone() {
    return undone;
  }

  List<String> warnings() {
    return warnings;
  }
}
