package dev.swarm.compose.build;

import com.google.protobuf.ByteString;
import dev.swarm.compose.file.ComposeContainerSpecConverter;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.file.DockerfileImages;
import dev.swarm.compose.file.InputFiles;
import dev.swarm.compose.local.LocalCommands;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.compose.mount.ProjectBinds;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.ProcessText;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.model.Node;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.host.image.InspectedImage;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides which images of a project come from the client, and builds them. */
public final class ProjectImages {
  private static final Map<String, String> NODE_ARCHITECTURES =
      Map.of("amd64", "x86_64", "arm64", "aarch64");
  private static final String SERVICE_CONTEXT = "service:";

  /** A base image with a variable in its name, not only in its tag. */
  private static final Pattern COMPUTED_BASE =
      Pattern.compile("(?im)^\\s*FROM\\s+(?:--\\S+\\s+)*+[^\\s:]*\\$");

  /**
   * Matches the start of a build stage: its base image without the tag, and the next instruction.
   */
  private static final Pattern FIRST_STEP =
      Pattern.compile("(?im)^\\s*FROM\\s+(?:--\\S+\\s+)*+([^\\s:@]+).*+(?:\\s*#.*)*+\\s*(?=(.*))");

  /**
   * The variable that selects a buildx builder. It is cleared for a build that needs a local image,
   * because only the engine's own builder can see one.
   */
  private static final String BUILDER = "BUILDX_BUILDER";

  // The suffixes of a service's other tags in the client's engine. KEPT marks an image that
  // 'compose build' built with flags. The other two name the image with and without the layers that
  // hold mounted files.
  private static final String KEPT = "-kept";
  private static final String WITH_FILES = "-files";
  private static final String WITHOUT_FILES = "-base";

  private final ComposeProject project;
  private final StackNamespace stack;
  private final List<ProjectBinds.Embedded> embedded;
  private final Map<String, String> builders = new HashMap<>();
  private final BuiltImages built = new BuiltImages();

  /**
   * The flags that the user's {@code docker build} supports, once they are known. They show whether
   * it is buildx, BuildKit or the classic builder.
   */
  private Optional<Set<String>> builderFlags =
      "0".equals(System.getenv("DOCKER_BUILDKIT")) ? Optional.of(Set.of()) : Optional.empty();

  public ProjectImages(
      ComposeProject project, StackNamespace stack, List<ProjectBinds.Embedded> embedded) {
    this.project = project;
    this.stack = stack;
    this.embedded = embedded;
    project.serviceNames().stream()
        .filter(name -> service(name).has("build"))
        .forEach(name -> builders.putIfAbsent(localName(name), name));
  }

  /** Returns the architecture that nodes of a platform such as {@code linux/arm64} report. */
  public static Optional<String> nodeArchitecture(String platform) {
    return NODE_ARCHITECTURES.entrySet().stream()
        .filter(each -> platform.contains(each.getKey()) || platform.contains(each.getValue()))
        .map(Map.Entry::getValue)
        .findAny();
  }

  /** Returns the platform of a node in the form of {@code docker build --platform}. */
  static String platformOf(Node node) {
    String reported = node.description().getPlatform().getArchitecture();
    return "linux/"
        + NODE_ARCHITECTURES.entrySet().stream()
            .filter(each -> each.getValue().equals(reported))
            .map(Map.Entry::getKey)
            .findAny()
            .orElse(reported.replaceFirst("^arm(v\\d)l$", "arm/$1"));
  }

  /** Returns the services whose images are pushed, each after those that its image is made from. */
  public List<String> services() {
    Set<String> ordered = new LinkedHashSet<>();
    Set<String> seen = new HashSet<>();
    project.selection().all().stream()
        .filter(this::isPushed)
        .forEach(name -> visit(name, seen, ordered));
    return List.copyOf(ordered);
  }

  private void visit(String name, Set<String> seen, Set<String> ordered) {
    if (seen.add(name)) {
      builderOf(name).ifPresent(builder -> visit(builder, seen, ordered));
      Mapping build = service(name).child("build");
      for (String context : build.map("additional_contexts").values()) {
        if (context.startsWith(SERVICE_CONTEXT)) {
          String other = context.substring(SERVICE_CONTEXT.length());
          if (!service(other).has("build")) {
            throw build
                .at("additional_contexts")
                .error(context + " is not built; name a service that has \"build:\"");
          }
          visit(other, seen, ordered);
        }
      }
      baseServices(name).forEach(base -> visit(base, seen, ordered));
      ordered.add(name);
    }
  }

  /** Returns the other images that a service's build names. */
  private Set<String> baseImages(String name) {
    Mapping build = service(name).child("build");
    Set<String> images = new HashSet<>();
    for (String source : build.map("additional_contexts").values()) {
      if (source.startsWith(SERVICE_CONTEXT)) {
        images.add(localName(source.substring(SERVICE_CONTEXT.length())));
      }
    }
    try {
      images.addAll(DockerfileImages.of(dockerfile(build), build.map("args")));
    } catch (IOException | InvalidPathException remoteContext) {
      // The Dockerfile is in a remote context or a pipe, which only the builder can read.
    }
    tags(name).forEach(images::remove);
    return images;
  }

  /** Returns the selected services that build one of a service's base images. */
  private List<String> baseServices(String name) {
    Set<String> images = baseImages(name);
    return project.selection().all().stream()
        .filter(other -> service(other).has("build") && !Collections.disjoint(tags(other), images))
        .toList();
  }

  private Mapping service(String name) {
    return project.allServices().child(name);
  }

  public boolean isPushed(String name) {
    return builderOf(name).isPresent()
        || service(name).text("pull_policy").orElse("").equals("never")
        || !embeddedIn(name).isEmpty();
  }

  private List<ProjectBinds.Embedded> embeddedIn(String name) {
    return embedded.stream().filter(each -> each.service().equals(name)).toList();
  }

  /**
   * Returns the service that builds this service's image: the service itself if it has {@code
   * build:}, or else another that builds an image of the same name.
   */
  public Optional<String> builderOf(String name) {
    return service(name).has("build")
        ? Optional.of(name)
        : Optional.ofNullable(builders.get(localName(name)));
  }

  public String localName(String name) {
    return ImageReference.normalized(service(name).text("image").orElse(pushedName(name)));
  }

  public String pushedName(String service) {
    return (stack.name() + "-" + service).toLowerCase(Locale.ROOT).replaceAll("[._-]{2,}", "-")
        + ":latest";
  }

  /** Returns the local tag under which an adoption keeps an image that it has pushed. */
  public static String adoptedName(String pushed) {
    return ImageReference.parse(pushed).name().replace(PushedReference.PREFIX, "") + ":adopted";
  }

  /**
   * Returns the service with {@code image} set to its {@link #pushedName}, if its image is pushed.
   * Otherwise returns it unchanged.
   */
  public Mapping named(String name, Mapping service) {
    return isPushed(name) ? service.with("image", pushedName(name)) : service;
  }

  /** Builds each service's image for its platform, and returns the local names by service. */
  public Map<String, String> build(
      Map<String, String> platforms, LocalBinds binds, EarlyBuilds early, ProjectCluster cluster)
      throws IOException {
    List<String> names = List.copyOf(platforms.keySet());
    boolean several = names.size() > 1;
    if (!names.isEmpty()) {
      cluster.report(
          "Building the image" + (several ? "s of " : " of ") + String.join(", ", names));
    }
    Map<String, String> localNames =
        ConcurrentSteps.run(
            names,
            this::follows,
            name ->
                build(
                    name,
                    Objects.requireNonNull(platforms.get(name)),
                    binds,
                    early,
                    cluster,
                    line -> cluster.reportBuild(several ? name + " | " + line : line)));

    List<String> bases = new ArrayList<>();
    for (String name : names) {
      bases.addAll(baseImages(name));
      if (!embeddedIn(name).isEmpty()) {
        bases.add(localName(name));
      }
    }
    if (!bases.isEmpty()) {
      built.requireUnmoved(bases, cluster.json());
    }
    return localNames;
  }

  public BuiltImages built() {
    return built;
  }

  /** Whether a service's build must wait for that of an earlier service. */
  boolean follows(String name, String earlier) {
    return mayUse(name, earlier) || (mayShareStep(name, earlier) && !hasBuildx());
  }

  /**
   * Whether a service has a build that is safe to start early and to repeat: apart from its tags,
   * it changes only the local build cache.
   */
  boolean isRepeatable(String name) {
    Mapping build = service(name).child("build");
    try {
      return !dockerfile(build).isEmpty()
          && buildFlags().isEmpty()
          && Stream.of("cache_to", "no_cache", "pull", "secrets", "ssh").noneMatch(build::has);
    } catch (IOException | InvalidPathException remoteContext) {
      return false;
    }
  }

  /** Whether a service's build may read or replace an image that another service builds. */
  public boolean mayUse(String name, String other) {
    List<String> tags = tags(other);
    if (!Collections.disjoint(tags(name), tags)) {
      return true;
    }
    Mapping build = service(name).child("build");
    try {
      String inputs =
          String.join(
              " ",
              dockerfile(build),
              pairs(build.child("args")).toString(),
              build.texts("cache_from").toString(),
              build.map("additional_contexts").values().stream()
                  .map(this::context)
                  .toList()
                  .toString());
      return COMPUTED_BASE.matcher(inputs).find()
          || tags.stream()
              .map(tag -> ImageReference.parse(tag).name().replaceFirst(".*/", ""))
              .anyMatch(inputs::contains);
    } catch (IOException | InvalidPathException remoteContext) {
      return true;
    }
  }

  /**
   * Whether two builds may begin with the same step. The classic builder must not run such builds
   * concurrently: it would run the step twice, and the next build could take the other result from
   * the cache, which changes the image although nothing was edited.
   */
  public boolean mayShareStep(String name, String other) {
    try {
      return !Collections.disjoint(firstSteps(name), firstSteps(other));
    } catch (IOException | InvalidPathException remoteContext) {
      return true;
    }
  }

  /** Describes how each stage of a build begins. */
  private List<String> firstSteps(String name) throws IOException {
    Mapping build = service(name).child("build");
    return FIRST_STEP
        .matcher(dockerfile(build))
        .results()
        .map(stage ->
            String.join(
                " ",
                stage.group(1),
                stage.group(2),
                stage.group(2).matches("(?i)(COPY|ADD) (?!.*(--from|://)).*")
                    ? build.text("context").orElse("")
                    : ""))
        .toList();
  }

  List<String> tags(String name) {
    return Stream.concat(
            Stream.of(localName(name)),
            service(name).child("build").texts("tags").stream().map(ImageReference::normalized))
        .toList();
  }

  private static String dockerfile(Mapping build) throws IOException {
    if (build.has("dockerfile_inline") || !build.has("context")) {
      return build.text("dockerfile_inline").orElse("");
    }
    Path file =
        Path.of(build.text("context").orElseThrow())
            .resolve(build.text("dockerfile").orElse("Dockerfile"));
    if (InputFiles.isPipe(file)) {
      throw new IOException("only the build may read the pipe " + file);
    }
    return DockerfileImages.read(file);
  }

  /** Builds a service's image, and returns its name in the client's engine. */
  private String build(
      String name,
      String nodePlatform,
      LocalBinds binds,
      EarlyBuilds early,
      ProjectCluster cluster,
      Consumer<String> output) {
    Mapping service = service(name);
    String platform = "--platform=" + nodePlatform;
    try {
      Optional<String> id = early.finish(name, nodePlatform, output);
      boolean unbuilt = service.has("build") && id.isEmpty();
      if (unbuilt && isKept(name)) {
        cluster.warn(
            name
                + ": using the image that 'swarm compose build' built with flags; to build the"
                + " current code without those flags, pass --build");
      } else if (unbuilt) {
        id = buildCode(name, platform, output);
      }
      id.ifPresent(known -> built.record(tags(name), known));
      if (embeddedIn(name).isEmpty()) {
        return localName(name);
      }
      // Tags the base image, for a later replaceFiles(). BuildKit does not store a base that it
      // pulls, so the engine may lack the image. The tag is then removed, because it would still
      // point to an earlier base.
      if (!succeeds("tag", localName(name), pushedName(name) + WITHOUT_FILES)) {
        untag(pushedName(name) + WITHOUT_FILES);
      }
      return addFiles(name, localName(name), platform, binds, cluster, output);
    } catch (IOException e) {
      throw service.at("build").error("cannot build the image: " + e.getMessage());
    }
  }

  private List<String> buildFlags() {
    return project.loader().shared().rebuild.orElse(List.of());
  }

  /**
   * Whether the local image comes from {@code compose build} with flags, and no rebuild was
   * requested. Such an image is deployed as it is, because this build would lack those flags.
   */
  private boolean isKept(String name) {
    if (project.loader().shared().rebuild.isPresent()) {
      return false;
    }
    List<String> tags = new ArrayList<>();
    try {
      LocalCommands.docker(
          List.of(
              "image",
              "inspect",
              "--format={{range .RepoTags}}{{println .}}{{end}}",
              localName(name)),
          tags::add);
    } catch (IOException missing) {
      return false;
    }
    return marksKept(name, tags);
  }

  boolean marksKept(String name, List<String> tags) {
    return tags.stream().anyMatch(tag -> ("/" + tag).endsWith("/" + pushedName(name) + KEPT));
  }

  private Optional<String> buildCode(String name, String platform, Consumer<String> output)
      throws IOException {
    ImageIdFile.Build build =
        flags -> {
          Map<String, String> variables = new HashMap<>();
          List<String> words = new ArrayList<>(arguments(name, platform, variables));
          words.addAll(1, flags);
          runBuild(name, words, variables, output, process -> {});
        };
    Optional<String> id = ImageIdFile.capture(build, build);
    forgetKept(name);
    return id;
  }

  /** Builds a service's code without tagging the image. */
  void buildUntagged(
      String name,
      String platform,
      List<String> flags,
      Consumer<String> output,
      Consumer<Process> started)
      throws IOException {
    Map<String, String> variables = new HashMap<>();
    List<String> words = new ArrayList<>(arguments(name, "--platform=" + platform, variables));
    words.removeIf(word -> word.startsWith("--tag="));
    words.addAll(1, flags);
    runBuild(name, words, variables, output, started);
  }

  /**
   * Gives the result of {@link #buildUntagged} its tags. Returns false if the engine does not know
   * the image ID that the builder has reported.
   */
  boolean tag(String name, String id) {
    if (!tags(name).stream().allMatch(tag -> succeeds("tag", id, tag))) {
      return false;
    }
    forgetKept(name);
    return true;
  }

  private void runBuild(
      String name,
      List<String> arguments,
      Map<String, String> variables,
      Consumer<String> output,
      Consumer<Process> started)
      throws IOException {
    requireHeredocSupport(name);
    byte[] inline =
        service(name)
            .child("build")
            .text("dockerfile_inline")
            .orElse("")
            .getBytes(StandardCharsets.UTF_8);
    // An inline Dockerfile goes through standard input, because a docker that was installed as a
    // snap cannot read this process's temporary files.
    LocalCommands.docker(loading(arguments), variables, in -> in.write(inline), output, started);
  }

  private void forgetKept(String name) {
    if (project.loader().shared().rebuild.isPresent() && buildFlags().isEmpty()) {
      untag(pushedName(name) + KEPT);
    }
  }

  private String addFiles(
      String name,
      String base,
      String platform,
      LocalBinds binds,
      ProjectCluster cluster,
      Consumer<String> output)
      throws IOException {
    String image = pushedName(name) + WITH_FILES;
    LayerContext context = new LayerContext(base, embeddedIn(name), binds, find(image, cluster));
    ImageIdFile.Build build =
        flags -> {
          List<String> words = new ArrayList<>(List.of("build", platform, "--tag=" + image, "-"));
          words.addAll(1, flags);
          LocalCommands.docker(loading(words), Map.of(BUILDER, ""), context::write, output);
        };
    ImageIdFile.capture(build, build).ifPresent(id -> built.record(List.of(image), id));

    // The same files can give other layers if the LayerCache has changed. The previous image is
    // then kept, so that the service does not restart without a change.
    Optional<InspectedImage> same = context.previousWithSameFiles();
    if (same.isPresent()
        && context.haveSameBase(
            same.get(), built.inspect(List.of(image), cluster.json()).getFirst())
        && succeeds("tag", same.get().id(), image)) {
      built.record(List.of(image), same.get().id());
    }
    return image;
  }

  private static Optional<InspectedImage> find(String tag, ProjectCluster cluster) {
    try {
      return Optional.of(InspectedImage.all(List.of(tag), cluster.json()).getFirst());
    } catch (IOException missing) {
      return Optional.empty();
    }
  }

  /**
   * Replaces the layers of mounted files in a deployed image, and returns the new image's
   * reference. Returns none if this machine lacks the image's other layers, or the number of mounts
   * differs.
   */
  public Optional<String> replaceFiles(
      String name, String deployed, LocalBinds binds, ProjectCluster cluster) throws IOException {
    String tag = pushedName(name) + WITH_FILES;
    if (!PushedReference.isPushed(deployed) || !succeeds("image", "inspect", tag)) {
      return Optional.empty();
    }
    InspectedImage before = InspectedImage.all(List.of(tag), cluster.json()).getFirst();
    // Checks that the local image is the deployed one. Only the managers can compute an image's
    // reference, so this pushes it, which sends no data if they have it.
    if (!cluster.push(pushedName(name), before).equals(deployed)) {
      return Optional.empty();
    }
    String base = pushedName(name) + WITHOUT_FILES;
    String rebuilt =
        addFiles(
            name,
            succeeds("image", "inspect", base) ? base : localName(name),
            "--platform=" + before.platform(),
            binds,
            cluster,
            line -> {});
    InspectedImage after = built.inspect(List.of(rebuilt), cluster.json()).getFirst();
    int mounts = embeddedIn(name).size();
    return after.differsOnlyInLastLayers(
            LayerContext.layersIn(after, mounts), before, LayerContext.layersIn(before, mounts))
        ? Optional.of(cluster.push(pushedName(name), after))
        : Optional.empty();
  }

  static void untag(String tag) {
    var _ = succeeds("image", "rm", "--no-prune", tag);
  }

  private static boolean succeeds(String... arguments) {
    try {
      LocalCommands.docker(List.of(arguments), line -> {});
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Adds {@code --load}, without which a buildx builder other than the engine's own would not put
   * the image into the engine. The classic builder does not know that flag.
   */
  private List<String> loading(List<String> arguments) {
    List<String> words = new ArrayList<>(arguments);
    if (hasBuildx()) {
      words.add(1, "--load");
    }
    return words;
  }

  private boolean hasBuildx() {
    return builderFlags().filter(flags -> flags.contains("--load")).isPresent();
  }

  /**
   * Returns the flags that {@code docker build --help} lists. Returns empty if docker cannot run, a
   * failure that the build then reports.
   */
  private synchronized Optional<Set<String>> builderFlags() {
    if (builderFlags.isEmpty()) {
      Set<String> flags = new HashSet<>();
      try {
        LocalCommands.docker(
            List.of("build", "--help"), line -> flags.add(line.strip().split(" ", 2)[0]));
        builderFlags = Optional.of(flags);
      } catch (IOException e) {
        return Optional.empty();
      }
    }
    return builderFlags;
  }

  /**
   * Rejects a Dockerfile with a here-document if the builder is the classic one, which would
   * silently drop the document's text. That builder has neither {@code --load} nor {@code
   * --secret}.
   */
  private void requireHeredocSupport(String name) throws IOException {
    String dockerfile;
    try {
      dockerfile = dockerfile(service(name).child("build"));
    } catch (IOException | InvalidPathException remoteContext) {
      return;
    }
    if (DockerfileImages.hasHeredoc(dockerfile)
        && builderFlags()
            .filter(flags -> !flags.contains("--load") && !flags.contains("--secret"))
            .isPresent()) {
      throw new IOException(
          "its Dockerfile has a here-document (<<), which this machine's builder would leave empty;"
              + " install buildx (the package docker-buildx or docker-buildx-plugin), and do not"
              + " set DOCKER_BUILDKIT=0");
    }
  }

  /** Returns the arguments of {@code docker}, and adds the build's secrets to {@code variables}. */
  public List<String> arguments(String name, String platform, Map<String, String> variables) {
    Mapping build = service(name).child("build");
    String context = build.text("context").orElseThrow();
    List<String> words = new ArrayList<>(List.of("build", platform, "--tag=" + localName(name)));
    if (build.has("dockerfile_inline")) {
      words.add("--file=-");
    } else {
      build
          .text("dockerfile")
          .ifPresent(file ->
              words.add(
                  "--file="
                      + (new File(context).isAbsolute() ? Path.of(context).resolve(file) : file)));
    }
    for (String key : build.names()) {
      String flag = "--" + key.replace('_', '-') + "=";
      switch (key) {
        case "target", "network", "shm_size", "no_cache", "pull" ->
            words.add(flag + build.text(key).orElseThrow());
        case "cache_from", "cache_to" -> build.texts(key).forEach(each -> words.add(flag + each));
        case "tags" -> build.texts(key).forEach(each -> words.add("--tag=" + each));
        case "entitlements" -> build.texts(key).forEach(each -> words.add("--allow=" + each));
        case "extra_hosts" -> build.texts(key).forEach(each -> words.add("--add-host=" + each));
        case "args" ->
            pairs(build.child(key).retain(build.child(key)::has))
                .forEach(each -> words.add("--build-arg=" + each));
        case "labels" -> pairs(build.child(key)).forEach(each -> words.add("--label=" + each));
        case "ssh" -> pairs(build.child(key)).forEach(each -> words.add(flag + each));
        case "additional_contexts" ->
            build
                .map(key)
                .forEach(
                    (id, source) -> words.add("--build-context=" + id + "=" + context(source)));
        case "secrets" ->
            build.mappings(key).forEach(each -> words.add("--secret=" + secret(each, variables)));
        default -> {}
      }
    }
    buildFlags().forEach(flag -> words.add(withValue(flag)));
    if (!buildFlags().isEmpty()) {
      words.add("--tag=" + pushedName(name) + KEPT);
    }
    if (build.map("additional_contexts").values().stream()
        .anyMatch(each -> each.startsWith(SERVICE_CONTEXT))) {
      words.remove("--pull"); // no registry has the other service's image
      variables.put(BUILDER, "");
    }
    words.add(context);
    return words;
  }

  /** A build argument without a value takes it from the project's variables, including .env. */
  private String withValue(String flag) {
    TextSplitter.Pair pair = TextSplitter.pair(flag);
    String value = ProcessText.variable(project.variables(), pair.value());
    return pair.key().equals("--build-arg") && value != null ? flag + "=" + value : flag;
  }

  private static List<String> pairs(Mapping values) {
    return ComposeContainerSpecConverter.environment(values);
  }

  private String context(String source) {
    return source.startsWith(SERVICE_CONTEXT)
        ? "docker-image://" + localName(source.substring(SERVICE_CONTEXT.length()))
        : source;
  }

  /**
   * Reads a build secret from a pipe, so that it can be passed in a variable. docker cannot read
   * the pipe itself: several builds may need the secret, and docker does not inherit this process's
   * file descriptors.
   */
  private String pipedSecret(Path file, SourcePosition position) {
    try (InputStream in = project.loader().shared().inputs.open(file)) {
      ByteString data = ByteString.readFrom(in);
      if (!data.isValidUtf8() || data.toStringUtf8().indexOf(0) >= 0) {
        throw position.error("a build secret from a pipe must be UTF-8 text; use a regular file");
      }
      return data.toStringUtf8();
    } catch (IOException e) {
      throw position.error(Reason.of(e));
    }
  }

  private String secret(Mapping reference, Map<String, String> variables) {
    String source = reference.text("source").orElseThrow();
    Mapping secret = project.whole().child("secrets").child(source);
    String id = "id=" + reference.text("target").orElse(source);
    String variable = "SWARM_BUILD_SECRET_" + variables.size();
    if (secret.has("file")) {
      Path file = Path.of(secret.text("file").orElseThrow());
      if (!InputFiles.isPipe(file)) {
        return id + ",src=" + file;
      }
      variables.put(variable, pipedSecret(file, secret.at("file")));
      return id + ",env=" + variable;
    }
    variables.put(
        variable,
        secret
            .scalar("environment")
            .map(name ->
                ProcessText.variable(project.loader().variablesAt(name.position()), name.text()))
            .orElseThrow(() ->
                reference
                    .position()
                    .error(
                        "the build secret has no value; declare it under \"secrets:\" with a"
                            + " file, or a variable that is set")));
    return id + ",env=" + variable;
  }
}
