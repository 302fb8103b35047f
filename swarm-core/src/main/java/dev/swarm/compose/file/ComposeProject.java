package dev.swarm.compose.file;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.yaml.ComposeDialect;
import dev.swarm.compose.yaml.ComposeValues;
import dev.swarm.compose.yaml.ComposeWarnings;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlWriter;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.NameSyntax;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.ListVolumesResponse;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The validated and merged contents of one or more Compose files. */
public final class ComposeProject {
  public static final String STDIN = "-";

  private final Mapping whole;
  private final Mapping tree;
  private final ComposeLoader loader;
  private final ServiceSelection selection;
  private final List<String> warnings;
  private final Optional<InPlaceFiles> inPlace;
  private final Map<String, Map<String, String>> optionLabels = new LinkedHashMap<>();

  /**
   * Creates a project.
   *
   * @param whole the merged files
   * @param tree the part of them that is deployed
   */
  public ComposeProject(
      Mapping whole, Mapping tree, ComposeLoader loader, ServiceSelection selection) {
    this.selection = selection;
    this.whole = whole;
    this.tree = tree;
    this.loader = loader;
    inPlace = Optional.empty();
    ComposeWarnings composeWarnings = loader.shared().warnings;
    for (String name : serviceNames()) {
      optionLabels.put(
          name, ComposeContainerOptionConverter.labels(services().child(name), loader));
      ComposeRoutes.warn(services().child(name), composeWarnings);
    }
    for (String name : ComposeObjectConverter.usedNetworks(services())) {
      Mapping keys = tree.child("networks").child(name);
      if (!keys.on("external") && keys.text("enable_ipv4").equals(Optional.of("false"))) {
        composeWarnings.warn(
            "Ignoring "
                + keys.position().describe("enable_ipv4: a swarm-scoped network always has IPv4"));
      }
    }
    for (Mapping volume : tree.child("volumes").children()) {
      if (volume.has(ComposeClusterVolumes.KEY)
          && !ComposeClusterVolumes.isDeclaredAsCluster(volume)) {
        composeWarnings.warn(
            "Ignoring "
                + volume
                    .at(ComposeClusterVolumes.KEY)
                    .describe("a cluster volume needs \"driver:\" with the name of a CSI plugin"));
      }
    }
    this.warnings = composeWarnings.texts();
  }

  private ComposeProject(
      ComposeProject original,
      Mapping tree,
      Optional<InPlaceFiles> inPlace,
      ServiceSelection selection) {
    this.inPlace = inPlace;
    this.tree = tree;
    whole = original.whole;
    loader = original.loader;
    this.selection = selection;
    warnings = original.warnings;
    optionLabels.putAll(original.optionLabels);
  }

  /**
   * Reads and merges {@code files}. Later files override earlier ones.
   *
   * @param files at least one file name; {@code -} reads from {@code in}
   * @param variables the client's environment variables
   * @param interpolate whether to substitute variables
   * @throws ComposeError if a file is invalid
   */
  public static ComposeProject load(
      List<String> files, InputStream in, Map<String, String> variables, boolean interpolate)
      throws IOException {
    return load(files, in, variables, interpolate, List.of(), List.of());
  }

  /**
   * Like the other {@code load}.
   *
   * @param profiles the profiles to use instead of {@code COMPOSE_PROFILES}
   * @param envFiles the files with the variables that {@code environment} lacks
   */
  public static ComposeProject load(
      List<String> files,
      InputStream in,
      Map<String, String> environment,
      boolean interpolate,
      List<String> profiles,
      List<Path> envFiles)
      throws IOException {
    var shared = new ComposeLoader.Shared(ComposeDialect.STACK, new InputFiles(), in, interpolate);
    Path folder = folder(files.getFirst());
    Map<String, String> variables =
        envFiles.isEmpty()
            ? environment
            : DotEnvReader.environment(envFiles, folder, environment, shared);
    ComposeLoader loader = new ComposeLoader(shared, folder, Map.copyOf(variables));
    Mapping whole = loader.load(files);
    Mapping active = ComposeProfiles.of(profiles, variables).select(whole.child("services"));
    for (String name : whole.child("services").retain(each -> !active.has(each)).names()) {
      Mapping service = whole.child("services").child(name);
      shared.warnings.differs(
          "service " + name,
          service
              .at("profiles")
              .describe(
                  "service %s is not deployed; to deploy it, activate its profile with --profile %s"
                      .formatted(name, ComposeProfiles.namesOf(service).getFirst())));
    }
    return of(whole, active, loader);
  }

  private static ComposeProject of(Mapping whole, Mapping active, ComposeLoader loader) {
    return new ComposeProject(
        whole,
        whole.with("services", active),
        loader,
        ServiceSelection.of(active, List.of(), false));
  }

  /**
   * Returns the stack with those services of inactive profiles that are deployed already. A deploy
   * that ignored them would leave them on old images and secrets.
   *
   * @param deployed supplies the specs of the stack's services, if they matter
   */
  public ComposeProject withDeployed(String stack, Supplier<List<ServiceSpec>> deployed) {
    Set<String> kept = new HashSet<>(inactiveServices());
    if (!kept.isEmpty()) {
      StackNamespace namespace = namespace(stack);
      kept.retainAll(
          deployed.get().stream()
              .map(spec -> namespace.descope(spec.getAnnotations().getName()))
              .toList());
    }
    if (kept.isEmpty()) {
      return this;
    }
    ComposeProject result =
        of(
            whole,
            allServices().retain(name -> kept.contains(name) || services().has(name)),
            loader);
    kept.forEach(
        name -> result.warnings.remove(loader.shared().warnings.difference("service " + name)));
    return result;
  }

  /** Refuses a stack that would get an empty or default value in place of one in {@code .env}. */
  public void requireNoUnreadVariable() {
    List<UnreadDotEnv.Use> uses =
        loader.shared().unreadVariables.stream()
            .filter(use -> isDeployed(use.position().path()))
            .toList();
    if (!uses.isEmpty()) {
      throw new ComposeError(UnreadDotEnv.refusal(uses));
    }
  }

  /**
   * Whether a YAML path belongs to what is deployed. Extension fields ({@code x-}) do not, but a
   * value that an alias takes from one has the path of the place that uses it.
   */
  private boolean isDeployed(String path) {
    return path.startsWith("services.")
        ? serviceNames().stream().anyMatch(name -> path.startsWith("services." + name + "."))
        : !path.startsWith("x-");
  }

  /**
   * Returns the namespace in which the files are deployed as {@code stack}.
   *
   * @throws IllegalArgumentException if the stack's name is invalid
   */
  public StackNamespace namespace(String stack) {
    return StackNamespace.named(stack).withServices(allServices().names());
  }

  /** Returns the namespace of a project, which has its own name. */
  public StackNamespace namespace() {
    return namespace(name().orElseThrow());
  }

  /**
   * Returns the name in the swarm of a declared network, secret or config.
   *
   * @param section {@code networks}, {@code secrets} or {@code configs}
   */
  public String objectName(StackNamespace stack, String section, String key) {
    Mapping all = whole.child(section);
    Mapping declared = (tree.child(section).has(key) ? tree.child(section) : all).child(key);
    String name = ComposeValues.name(stack, key, declared);
    NameSyntax syntax = section.equals("networks") ? NameSyntax.DNS_LABEL : NameSyntax.FILE_NAME;
    // Skips the search for names that differ only in case. Of such names, the one in lower case
    // keeps its usual form.
    if (declared.on("external") || name.equals(name.toLowerCase(Locale.ROOT))) {
      return syntax.derive(name);
    }
    List<String> ownNames =
        all.names().stream()
            .filter(other -> !all.child(other).on("external"))
            .map(other -> ComposeValues.name(stack, other, all.child(other)))
            .toList();
    return syntax.derive(name, ownNames);
  }

  public ServiceSelection selection() {
    return selection;
  }

  /** Returns the file's directory, or the working directory for standard input. */
  public static Path folder(String file) {
    Path here = Path.of("").toAbsolutePath();
    if (file.equals(STDIN)) {
      return here;
    }
    Path parent = here.resolve(file).normalize().getParent();
    return parent == null ? here : parent;
  }

  /**
   * Returns the project without its mounts, for a build of the code alone. That build must not
   * replace the local image whose layers hold the deployed mounts' files.
   */
  public ComposeProject withoutMounts() {
    return withTree(
        ComposePathResolver.each(tree, "services", service -> service.without("volumes")));
  }

  public ComposeProject withTree(Mapping translated) {
    return new ComposeProject(this, translated, inPlace, selection);
  }

  /** Returns the project without some of its selected services. */
  public ComposeProject without(Set<String> services) {
    Set<String> rest = new LinkedHashSet<>(selection.all());
    rest.removeAll(services);
    return new ComposeProject(
        this,
        tree,
        inPlace,
        new ServiceSelection(selection.named(), rest, selection.withDependencies()));
  }

  public ComposeProject withInPlace(Optional<InPlaceFiles> files) {
    return new ComposeProject(this, tree, files, selection);
  }

  /** Returns the project with its stored choice of where its writable files are. */
  public ComposeProject asStored(ListVolumesResponse listing, List<Node> nodes) {
    return withInPlace(InPlaceFiles.stored(loader.folder(), listing, nodes));
  }

  /**
   * Returns the project's directory on its node, if the tasks mount their writable files there.
   * Empty if those files are copied to volumes.
   */
  public Optional<InPlaceFiles> inPlace() {
    return inPlace;
  }

  public boolean isProject() {
    return loader.shared().dialect == ComposeDialect.PROJECT;
  }

  public ComposeLoader loader() {
    return loader;
  }

  /** Returns the services of all profiles. */
  public Mapping allServices() {
    return whole.child("services");
  }

  public Mapping whole() {
    return whole;
  }

  public Set<String> inactiveServices() {
    return allServices().retain(name -> !selection.all().contains(name)).names();
  }

  /** Returns the warnings about what Docker Compose would read differently. */
  public List<String> differences() {
    return loader.shared().warnings.differences();
  }

  /** Returns the project's name; empty if the files were read as a stack. */
  public Optional<String> name() {
    return isProject() ? tree.text("name") : Optional.empty();
  }

  public Mapping tree() {
    return tree;
  }

  public Mapping services() {
    return tree.child("services");
  }

  /** Returns the labels for a service's container options, such as {@code shm_size}. */
  public Map<String, String> optionLabels(String service) {
    return optionLabels.getOrDefault(service, Map.of());
  }

  public Map<String, String> variables() {
    return loader.variables();
  }

  /** Returns the service names, without the stack's prefix. */
  public List<String> serviceNames() {
    return List.copyOf(services().entries().keySet());
  }

  /** Returns warnings, such as those about ignored options, each ending in a line feed. */
  public List<String> warnings() {
    return warnings;
  }

  public String yaml() {
    // Escapes dollar signs as Docker Compose does, so that the output can be read again.
    return isProject()
        ? YamlWriter.write(VolumesFrom.asWritten(tree)).replace("$", "$$")
        : YamlWriter.write(whole);
  }
}
