package dev.swarm.compose;

import dev.swarm.compose.YamlValue.Mapping;
import dev.swarm.core.deploy.StackNamespace;
import dev.swarm.core.docker.ImageReference;
import dev.swarm.core.model.Node;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Decides which images of a project come from the client, and builds them. */
record ProjectImages(
    ComposeProject project, StackNamespace stack, List<ProjectBinds.Embedded> embedded) {
  private static final Map<String, String> NODE_ARCHITECTURES =
      Map.of("amd64", "x86_64", "arm64", "aarch64");
  private static final String SERVICE_CONTEXT = "service:";

  /** Returns the architecture that nodes of a platform such as {@code linux/arm64} report. */
  static Optional<String> nodeArchitecture(String platform) {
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
  List<String> services() {
    Set<String> ordered = new LinkedHashSet<>();
    Set<String> seen = new HashSet<>();
    project.serviceNames().stream()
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
      ordered.add(name);
    }
  }

  private Mapping service(String name) {
    return project.allServices().child(name);
  }

  private boolean isPushed(String name) {
    return builderOf(name).isPresent()
        || service(name).text("pull_policy").orElse("").equals("never")
        || !embeddedIn(name).isEmpty();
  }

  private List<ProjectBinds.Embedded> embeddedIn(String name) {
    return embedded.stream().filter(each -> each.service().equals(name)).toList();
  }

  /** A service without {@code build:} can name the image that another service builds. */
  private Optional<String> builderOf(String name) {
    return Stream.concat(Stream.of(name), project.serviceNames().stream())
        .filter(other -> service(other).has("build") && localName(other).equals(localName(name)))
        .findFirst();
  }

  private String localName(String name) {
    return ImageReference.normalized(service(name).text("image").orElse(pushedName(name)));
  }

  String pushedName(String service) {
    return (stack.name() + "-" + service).toLowerCase(Locale.ROOT).replaceAll("[._-]{2,}", "-")
        + ":latest";
  }

  /** Returns the service with the name of its pushed image, if it has one. */
  Mapping named(String name, Mapping service) {
    return isPushed(name) ? service.with("image", pushedName(name)) : service;
  }

  /** Builds a service's image, and returns its name in the client's engine. */
  String build(String name, String nodePlatform, LocalBinds binds, Consumer<String> output)
      throws IOException {
    Mapping service = service(name);
    String platform = "--platform=" + service.text("platform").orElse(nodePlatform);
    Path scratch = Files.createTempDirectory("swarm-build");
    try {
      if (service.has("build")) {
        Map<String, String> variables = new HashMap<>();
        LocalCommands.docker(arguments(name, platform, scratch, variables), variables, output);
      }
      if (embeddedIn(name).isEmpty()) {
        return localName(name);
      }
      String image = pushedName(name) + "-files";
      writeContext(name, binds, scratch);
      LocalCommands.docker(
          List.of("build", platform, "--tag=" + image, scratch.toString()), Map.of(), output);
      return image;
    } catch (IOException e) {
      throw service.at("build").error("cannot build the image: " + e.getMessage());
    } finally {
      try (Stream<Path> files = Files.list(scratch)) {
        for (Path file : files.toList()) {
          Files.delete(file);
        }
      }
      Files.delete(scratch);
    }
  }

  /** Returns the arguments of {@code docker}, and adds the build's secrets to {@code variables}. */
  List<String> arguments(String name, String platform, Path scratch, Map<String, String> variables)
      throws IOException {
    Mapping build = service(name).child("build");
    String context = build.text("context").orElseThrow();
    List<String> words = new ArrayList<>(List.of("build", platform, "--tag=" + localName(name)));
    if (build.has("dockerfile_inline")) {
      words.add(
          "--file="
              + Files.writeString(
                  scratch.resolve("inline"), build.text("dockerfile_inline").orElseThrow()));
    } else {
      build
          .text("dockerfile")
          .ifPresent(
              file ->
                  words.add(
                      "--file="
                          + (new File(context).isAbsolute()
                              ? Path.of(context).resolve(file)
                              : file)));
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
    words.add(context);
    return words;
  }

  private static List<String> pairs(Mapping values) {
    return ComposeContainerSpecConverter.environment(values);
  }

  private String context(String source) {
    return source.startsWith(SERVICE_CONTEXT)
        ? "docker-image://" + localName(source.substring(SERVICE_CONTEXT.length()))
        : source;
  }

  private String secret(Mapping reference, Map<String, String> variables) {
    String source = reference.text("source").orElseThrow();
    Mapping secret = project.whole().child("secrets").child(source);
    String id = "id=" + reference.text("target").orElse(source);
    if (secret.has("file")) {
      return id + ",src=" + secret.text("file").orElseThrow();
    }
    String variable = "SWARM_BUILD_SECRET_" + variables.size();
    variables.put(
        variable,
        secret
            .text("environment")
            .map(project.variables()::get)
            .orElseThrow(
                () ->
                    reference
                        .place()
                        .error(
                            "the build secret has no value; declare it under \"secrets:\" with a"
                                + " file, or a variable that is set")));
    return id + ",env=" + variable;
  }

  private void writeContext(String name, LocalBinds binds, Path scratch) throws IOException {
    List<String> lines = new ArrayList<>(List.of("FROM " + localName(name)));
    for (ProjectBinds.Embedded each : embeddedIn(name)) {
      Path copy = scratch.resolve("part" + lines.size());
      boolean directory = Files.isDirectory(each.source());
      if (directory) {
        try (InputStream archive =
            LocalCommands.archive(each.source(), binds.volumesBelow(each.source()))) {
          Files.copy(archive, copy);
        }
      } else {
        Files.copy(each.source(), copy, StandardCopyOption.COPY_ATTRIBUTES);
      }
      // ADD extracts an archive, and keeps its owners and links.
      lines.add(
          (directory ? "ADD [\"%s\", \"%s/\"]" : "COPY [\"%s\", \"%s\"]")
              .formatted(copy.getFileName(), each.target()));
    }
    Files.write(scratch.resolve("Dockerfile"), lines);
  }
}
