package dev.swarm.compose.sync;

import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.InPlaceFiles;
import dev.swarm.compose.local.Checkout;
import dev.swarm.compose.local.GitCheckout;
import dev.swarm.compose.local.GitFiles;
import dev.swarm.compose.mount.KeptFiles;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.compose.mount.ProjectFile;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlWriter;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.control.service.ReplacedVersions;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.CheckoutRecord;
import dev.swarm.v1.CheckoutRecord.Part;
import dev.swarm.v1.ProjectState;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares three states of a project: what runs, what this checkout last deployed, and what it has
 * now. Every command that sends local files, or trusts them, asks this class.
 *
 * <p>A checkout is one copy of the project's directory. For each checkout, the swarm records the
 * fingerprints of the parts that it deployed: service definitions, images, files and directories.
 * Without records, everything local counts as an edit. The project's own directory is the one on a
 * node whose files the tasks mount in place.
 */
public final class CheckoutComparison {
  /** The name of the part that stands for a service's keys in the Compose file. */
  public static final String DEFINITION = "definition";

  /** Like {@link #DEFINITION}, but equal in all directories that have the same files. */
  static final String PORTABLE_DEFINITION = "portable definition";

  /** The name of the part that stands for a service's pushed image. */
  public static final String IMAGE = "image";

  /** The service name of parts that belong to no single service: volumes, and paths in place. */
  public static final String SHARED = "";

  private final ComposeProject project;
  private final StackNamespace stack;
  private final LocalBinds local;
  private final List<Path> forced;
  private final long id;
  private final boolean inOwnDirectory;
  private final Optional<GitCheckout> git;
  private final Map<List<String>, Part> own = new HashMap<>();
  private final List<CheckoutRecord> others = new ArrayList<>();
  private final Map<String, List<ProjectFile>> running = new HashMap<>();
  private final Map<Path, Boolean> ignored = new HashMap<>();
  private final Set<Long> replacedVersions;

  /**
   * The files whose last deploy came from the project's own directory, and whether git ignores them
   * there.
   */
  private final Map<String, Part> fromOwnDirectory = new TreeMap<>();

  /**
   * Reads the checkouts' records from {@code state}. {@code forced} has the paths of {@code
   * --send}.
   */
  public CheckoutComparison(
      ComposeProject project,
      StackNamespace stack,
      ProjectState state,
      Collection<ServiceSpec> deployed,
      List<Path> forced)
      throws IOException {
    this.project = project;
    this.stack = stack;
    this.forced = forced;
    local = new LocalBinds(project, stack, Set.of(), Set.of());
    id = Checkout.id(local.projectDirectory(), local.projectDirectory());
    git = GitCheckout.of(local.projectDirectory());
    replacedVersions = Set.copyOf(state.getReplacedVersionsList());
    inOwnDirectory = project.inPlace().filter(InPlaceFiles::isHere).isPresent();
    for (CheckoutRecord checkout : state.getCheckoutsList()) {
      if (checkout.getId() == id) {
        checkout
            .getPartsList()
            .forEach(part -> own.put(List.of(part.getService(), part.getName()), part));
      } else {
        others.add(checkout);
      }
      if (checkout.getOwnDirectory() && project.inPlace().isPresent() && !inOwnDirectory) {
        checkout.getPartsList().stream()
            .filter(part -> !part.getSuperseded())
            .forEach(part -> fromOwnDirectory.put(part.getName(), part));
      }
    }
    deployed.forEach(
        spec -> running.put(stack.descope(spec.getAnnotations().getName()), filesOf(spec)));
  }

  /** Returns the header of this checkout's record. */
  CheckoutRecord.Builder newRecord() {
    CheckoutRecord.Builder record =
        CheckoutRecord.newBuilder()
            .setId(id)
            .setHost(Checkout.hostName())
            .setOwnDirectory(inOwnDirectory);
    git.map(GitCheckout::head)
        .ifPresent(
            head -> record.setCommit(head.hash()).setCommitDate(head.date().getEpochSecond()));
    return record;
  }

  /** Returns what this checkout last deployed. */
  public Collection<Part> ownParts() {
    return own.values();
  }

  public Optional<Part> own(String service, String name) {
    return Optional.ofNullable(own.get(List.of(service, name)));
  }

  /** Returns the other checkouts' versions of a part, the latest first. */
  Stream<Part> ofOthers(String service, String name) {
    return others.reversed().stream()
        .flatMap(checkout -> checkout.getPartsList().stream())
        .filter(part -> part.getService().equals(service) && part.getName().equals(name));
  }

  public String shown(Path path) {
    return local.shown(path);
  }

  public List<ProjectFile> filesOf(ServiceSpec spec) {
    return ProjectFile.of(spec, project, stack, local);
  }

  public List<ProjectFile> running(String service) {
    return running.getOrDefault(service, List.of());
  }

  public boolean isForced(Path path) {
    return forced.stream().anyMatch(path::startsWith);
  }

  /** Returns the other checkout whose version of a part was deployed last. */
  public Optional<CheckoutRecord> laterCheckout(String service, String name) {
    return others.reversed().stream()
        .filter(checkout ->
            checkout.getPartsList().stream()
                .anyMatch(part ->
                    part.getService().equals(service)
                        && part.getName().equals(name)
                        && !part.getSuperseded()))
        .findFirst();
  }

  /** Whether another checkout has deployed a part since this one did. */
  public boolean isBehind(String service, String name) {
    return own(service, name)
        .map(Part::getSuperseded)
        .orElseGet(() -> ofOthers(service, name).findAny().isPresent());
  }

  /** Whether another checkout has deployed a part from a later commit than this one has. */
  public boolean hasOlderCommit(String service, String name) {
    CheckoutRecord later = laterCheckout(service, name).orElse(null);
    if (later == null || git.isEmpty() || !isBehind(service, name)) {
      return false;
    }
    Instant date = Instant.ofEpochSecond(later.getCommitDate());
    return git.get().isOlderThan(new GitCheckout.Commit(later.getCommit(), date));
  }

  /**
   * Whether another checkout has deployed a part since, and no commits tell which version is newer.
   * With commits, a return to earlier content is a deliberate revert.
   */
  boolean isBehindWithoutCommits(String service, String name) {
    // If a later deploy has removed the file, the file has no record, so use the definition's.
    boolean recorded = service.equals(SHARED) || laterCheckout(service, name).isPresent();
    String part = recorded ? name : DEFINITION;
    return isBehind(service, part)
        && (git.isEmpty()
            || laterCheckout(service, part).map(CheckoutRecord::getCommit).orElse("").isEmpty());
  }

  /**
   * Whether this checkout has a version of the part that a later deploy has replaced. Applies only
   * if no commits show which version is newer.
   */
  public boolean isReplacedVersion(String service, String name, long fingerprint) {
    return replacedVersions.contains(ReplacedVersions.idOf(service, name, fingerprint))
        && isBehindWithoutCommits(service, name);
  }

  private boolean hasReplacedContent(String service, String name, Path path) {
    // The first check saves reading the file.
    return isBehindWithoutCommits(service, name)
        && isReplacedVersion(service, name, Fingerprints.ofContent(path));
  }

  public boolean hasReplacedVersion(ProjectFile file) {
    return hasReplacedContent(file.service(), file.name(), file.path());
  }

  /**
   * Whether the file is unedited in a commit that is older than the deployed one. A clone or a pull
   * changes the times and contents of files, so those alone do not prove an edit.
   */
  private boolean isOfOlderCommit(String service, String name, Path path) {
    return hasOlderCommit(service, name) && git.orElseThrow().isAsCommitted(path);
  }

  /** Whether a source is exactly as in the commit from which the service was last deployed. */
  private boolean isOfDeployedCommit(String service, Path source) {
    String deployed = laterCheckout(service, DEFINITION).map(CheckoutRecord::getCommit).orElse("");
    return git.filter(here -> here.head().hash().equals(deployed) && here.isAsCommitted(source))
            .isPresent()
        && (Files.isDirectory(source) ? GitFiles.isClean(source) : !isIgnored(source));
  }

  /** Names the checkout that this one is behind. */
  public String describeLater(String service) {
    return laterCheckout(service, DEFINITION)
        .map(checkout ->
            checkout.getOwnDirectory()
                ? "the project's own directory"
                : "another checkout on " + Printable.of(checkout.getHost()))
        .orElse("another checkout");
  }

  long definition(String service) {
    return Fingerprints.of(YamlWriter.write(project.allServices().child(service)));
  }

  long portableDefinition(String service) {
    String keys = YamlWriter.write(project.allServices().child(service));
    return Fingerprints.of(keys.replace(local.projectDirectory().toString(), "."));
  }

  /** Whether the service's keys have changed here since this checkout deployed it. */
  public boolean isDefinitionEdited(String service) {
    Path file = Path.of(project.allServices().at(service).file()).toAbsolutePath();
    if (isOfOlderCommit(service, DEFINITION, file.normalize())
        || isReplacedVersion(service, PORTABLE_DEFINITION, portableDefinition(service))) {
      return false;
    }
    return own(service, DEFINITION)
        .map(part -> part.getFingerprint() != definition(service))
        .orElseGet(() -> isNewerThanOthers(service, DEFINITION, file));
  }

  /**
   * Whether a read-only file has changed, appeared or disappeared here since this checkout deployed
   * it.
   */
  boolean isEdited(String service, String name, Path path) {
    // If a later commit has removed the file, the file has no record, so use the definition's.
    String part = ofOthers(service, name).findAny().isPresent() ? name : DEFINITION;
    Optional<Part> last = own(service, name);
    // A checkout that has deployed an ignored file knows whether it has changed the file.
    if (isOfOlderCommit(service, part, path) && (last.isEmpty() || !isIgnored(path))) {
      return false;
    }
    if (hasReplacedContent(service, name, path)) {
      return false;
    }
    if (last.isPresent()) {
      return last.get().getFingerprint() != Fingerprints.ofContent(path)
          || last.get().getAccess() != Fingerprints.ofAccess(path);
    }
    return own(service, DEFINITION).isPresent()
        ? Files.exists(path)
        : isNewerThanOthers(service, DEFINITION, path);
  }

  public boolean isEdited(ProjectFile file) {
    return isEdited(file.service(), file.name(), file.path());
  }

  /**
   * Whether the file was modified after every other checkout's deploy of the part. A checkout that
   * has never deployed has no other way to detect an edit.
   */
  private boolean isNewerThanOthers(String service, String name, Path path) {
    return ofOthers(service, name).allMatch(part -> Fingerprints.modified(path) > nanos(part));
  }

  private static long nanos(Part part) {
    return TimeUnit.SECONDS.toNanos(part.getDeployedAt().getSeconds())
        + part.getDeployedAt().getNanos();
  }

  /** Whether the service was deployed with other keys, and without any file of this source. */
  public boolean isNewSource(String service, Path source) {
    String directory = local.shown(source) + "/";
    List<Part> deployed =
        Stream.concat(
                own.values().stream(), others.stream().flatMap(one -> one.getPartsList().stream()))
            .filter(part -> part.getService().equals(service) && !part.getSuperseded())
            .toList();
    return deployed.stream().noneMatch(part -> (part.getName() + "/").startsWith(directory))
        && deployed.stream()
            .filter(part -> part.getName().equals(DEFINITION))
            .anyMatch(part -> part.getFingerprint() != definition(service));
  }

  /** Like {@link #isEdited}, for a whole read-only source, such as one that is an image layer. */
  public boolean isSourceEdited(String service, Path source) {
    if (isOfOlderCommit(service, DEFINITION, source) || isOfDeployedCommit(service, source)) {
      return false;
    }
    Optional<Part> lastDeploy = own(service, DEFINITION);
    if (lastDeploy.isEmpty()) {
      lastDeploy = ofOthers(service, DEFINITION).findFirst();
    }
    return lastDeploy.isEmpty() || Fingerprints.isTreeNewer(source, nanos(lastDeploy.get()));
  }

  /**
   * Whether another checkout has deployed the service since, and nothing of it has been edited
   * here.
   */
  public boolean isOutdated(String service) {
    return isBehind(service, DEFINITION)
        && !isDefinitionEdited(service)
        && running(service).stream()
            .noneMatch(file -> isForced(file.path()) || (isEdited(file) && !isProtected(file)));
  }

  /**
   * Selects the files of a writable source that differ from its volume only because this checkout
   * is older.
   */
  Predicate<Path> outdatedIn(Path source) {
    String name = local.shown(source);
    if (!isBehind(SHARED, name)) {
      return path -> false;
    }
    Optional<Part> lastDeploy = own(SHARED, name);
    if (lastDeploy.isEmpty()) {
      return path -> !isNewerThanOthers(SHARED, name, path) || isOfOlderCommit(SHARED, name, path);
    }
    // A writable source's fingerprint is the newest modification time that its files had.
    long newestDeployed = lastDeploy.get().getFingerprint();
    return path ->
        Files.notExists(path)
            || Fingerprints.modified(path) <= newestDeployed
            || isOfOlderCommit(SHARED, name, path);
  }

  /** Whether a source that stays in place is here as it was in the project's own directory. */
  public boolean matchesOwnDirectory(String name, Path source) {
    Part there = fromOwnDirectory.get(name);
    return there != null
        && there.getFingerprint() == inPlaceFingerprint(source)
        && (!Files.isDirectory(source) || GitFiles.isClean(source));
  }

  /**
   * Returns the fingerprint of a source that stays in place. In a directory, only the files that
   * git tracks count, because the tasks write the others.
   */
  static long inPlaceFingerprint(Path source) {
    if (!Files.isDirectory(source)) {
      return Fingerprints.ofContent(source);
    }
    String tracked = GitFiles.tracked(source);
    return tracked.isEmpty() ? Fingerprints.NONE : Fingerprints.of(tracked);
  }

  /** Asks git once about each source, for {@link #isIgnored}. */
  public void checkIgnored(Collection<ProjectFile> files) {
    files.stream()
        .filter(file -> !ignored.containsKey(file.path()))
        .collect(
            Collectors.groupingBy(
                ProjectFile::source, Collectors.mapping(ProjectFile::path, Collectors.toSet())))
        .forEach(this::checkIgnored);
  }

  private void checkIgnored(Path source, Set<Path> paths) {
    Set<Path> found = GitFiles.ignoredAmong(source, paths);
    paths.forEach(path -> ignored.put(path, found.contains(path)));
  }

  /** Whether git ignores a path in this checkout. */
  public boolean isIgnored(Path path) {
    if (!ignored.containsKey(path)) {
      checkIgnored(path, Set.of(path));
    }
    return ignored.getOrDefault(path, false);
  }

  /** Whether git ignores a file here, or did in the project's own directory. */
  public boolean isIgnored(ProjectFile file) {
    Part there = fromOwnDirectory.get(file.name());
    return (there != null && there.getIgnored()) || isIgnored(file.path());
  }

  /**
   * Whether only {@code --send} may change a deployed file from here. The project's own directory
   * is the only place that has production's version of an ignored file, or of a source that this
   * checkout lacks.
   */
  public boolean isProtected(ProjectFile file) {
    return isProtected(file.name(), file.path(), file.source());
  }

  private boolean isProtected(String name, Path path, Path source) {
    Part there = fromOwnDirectory.get(name);
    return there != null
        && !there.getService().equals(SHARED)
        && !isForced(path)
        && (there.getIgnored() || !InPlaceFiles.hasContent(source) || isIgnored(path));
  }

  /** Whether a protected file has other content here. */
  public boolean differsFromOwnDirectory(ProjectFile file) {
    Part there = fromOwnDirectory.get(file.name());
    return there != null && there.getFingerprint() != Fingerprints.ofContent(file.path());
  }

  /**
   * Returns the files whose deployed version a deploy keeps. The deploy sends all other files,
   * whether or not they were edited here.
   */
  public KeptFiles keptInDeploy() {
    List<ProjectFile> all = running.values().stream().flatMap(List::stream).toList();
    checkIgnored(all.stream().filter(file -> fromOwnDirectory.containsKey(file.name())).toList());
    List<ProjectFile> kept = all.stream().filter(this::isProtected).toList();
    requireDeclaredFiles(kept);
    Set<Path> sent =
        all.stream()
            .filter(file ->
                own(file.service(), file.name()).isPresent()
                    || isBehind(file.service(), file.name()))
            .map(ProjectFile::source)
            .collect(Collectors.toSet());
    // After 'compose down', the swarm no longer has the protected files, so the tasks must mount
    // them from the project's own directory.
    Set<Path> onNode = new TreeSet<>(sources(project.selection().all()));
    onNode.removeIf(source ->
        all.stream().anyMatch(file -> file.path().startsWith(source)) || !hasProtectedFile(source));
    return new KeptFiles(kept, path -> false, onNode, sent);
  }

  /** Returns the local bind sources of services. */
  List<Path> sources(Collection<String> services) {
    return services.stream()
        .flatMap(service -> project.allServices().child(service).mappings("volumes").stream())
        .flatMap(mount -> local.source(mount).stream())
        .distinct()
        .toList();
  }

  private boolean hasProtectedFile(Path source) {
    for (String name : fromOwnDirectory.keySet()) {
      Path path =
          name.equals(local.shown(source))
              ? source
              : local.projectDirectory().resolve(name).normalize();
      if (name.matches("[.~].*") && path.startsWith(source) && isProtected(name, path, source)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Fails if a declared secret or config is protected, differs here, and has no deployed version to
   * keep. Unlike a bind source, it cannot be mounted from the node instead.
   */
  private void requireDeclaredFiles(List<ProjectFile> kept) {
    for (String noun : List.of("secret", "config")) {
      Mapping all = project.tree().child(noun + "s");
      for (String key : all.names()) {
        String name = noun + " " + project.objectName(stack, noun + "s", key);
        Path path = all.child(key).text("file").map(file -> Path.of(file).normalize()).orElse(null);
        Part there = fromOwnDirectory.get(name);
        if (path != null
            && there != null
            && project.selection().all().contains(there.getService())
            && there.getFingerprint() != Fingerprints.ofContent(path)
            && kept.stream().noneMatch(file -> file.name().equals(name))
            && isProtected(name, path, path)) {
          throw all.child(key)
              .at("file")
              .error(
                  "production's version of this ignored file is only in %s; deploy there, or pass --send %s to use this checkout's"
                      .formatted(project.inPlace().orElseThrow().location(), local.shown(path)));
        }
      }
    }
  }

  /**
   * Returns the files whose deployed version a start keeps: those that are protected, and those
   * that were neither edited here nor named by {@code --send}.
   */
  public KeptFiles keptInStart(String service) {
    checkIgnored(
        running(service).stream()
            .filter(file -> fromOwnDirectory.containsKey(file.name()))
            .toList());
    Set<Path> deployed =
        running(service).stream().map(ProjectFile::path).collect(Collectors.toSet());
    return new KeptFiles(
        running(service).stream()
            .filter(file -> isProtected(file) || !(isForced(file.path()) || isEdited(file)))
            .toList(),
        path ->
            !deployed.contains(path)
                && !isForced(path)
                && !isEdited(service, local.shown(path), path),
        Set.of(),
        Set.of());
  }

  /** Returns the options without the paths of {@code --send} that name only read-only files. */
  public ProjectOptions forVolumes(ProjectOptions options, LocalBinds binds) {
    List<Path> readOnly = new ArrayList<>(sources(project.selection().all()));
    readOnly.removeIf(source -> binds.volumes().containsKey(source) || binds.staysInPlace(source));
    Stream.of("secrets", "configs")
        .flatMap(section -> project.whole().child(section).children().stream())
        .flatMap(object -> object.text("file").stream())
        .forEach(file -> readOnly.add(Path.of(file).normalize()));
    List<Path> send =
        options.send().stream()
            .filter(path ->
                binds.volumeOf(path).isPresent()
                    || readOnly.stream()
                        .noneMatch(source -> source.startsWith(path) || isIn(path, source)))
            .toList();
    return new ProjectOptions(
        options.recreate(),
        options.renew(),
        send,
        options.skip(),
        options.replace(),
        options.confirmed());
  }

  /**
   * Whether a path of {@code --send} is in the source, and exists here or in the swarm. A
   * misspelled path must not count as sent.
   */
  private boolean isIn(Path path, Path source) {
    return path.startsWith(source)
        && (Files.exists(path)
            || running.values().stream()
                .flatMap(List::stream)
                .anyMatch(file -> file.path().startsWith(path)));
  }
}
