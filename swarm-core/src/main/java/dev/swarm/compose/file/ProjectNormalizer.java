package dev.swarm.compose.file;

import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reduces a project to its active services and the objects they use, and adds implied values. */
public final class ProjectNormalizer {
  private ProjectNormalizer() {}

  public static Mapping normalize(Mapping whole, ComposeProfiles profiles, ComposeLoader loader) {
    Mapping active = profiles.select(whole.child("services"));
    var files = new ComposeEnvFileResolver(loader.folder(), loader.variables(), loader.shared());
    Mapping tree =
        ComposePathResolver.each(
            whole.with("services", active),
            "services",
            given -> {
              Mapping service = files.resolveInProject(given, "env_file", "environment");
              service =
                  withDefaults(files.resolveInProject(service, "label_file", "labels"), whole);
              checkShared(service, active, whole);
              checkDependencies(service.child("depends_on"), active, whole.child("services"));
              return service;
            });
    ComposeClusterVolumes cluster = new ComposeClusterVolumes(tree);
    Map<String, List<String>> indirect =
        Map.of("volumes", cluster.mounted(), "secrets", cluster.secrets().toList());
    for (String section : List.of("networks", "volumes", "secrets", "configs")) {
      Set<String> used =
          Stream.concat(
                  tree.child("services").children().stream()
                      .flatMap(service -> references(service, section)),
                  indirect.getOrDefault(section, List.of()).stream())
              .collect(Collectors.toSet());
      Mapping kept = tree.child(section).retain(used::contains);
      tree = kept.names().isEmpty() ? tree.without(section) : tree.with(section, kept);
    }
    return tree;
  }

  private static Stream<String> references(Mapping service, String section) {
    return section.equals("networks")
        ? service.child(section).names().stream()
        : Stream.of(service, service.child("build"))
            .flatMap(user -> user.mappings(section).stream())
            .flatMap(each -> each.text("source").stream());
  }

  /**
   * Adds a service's implied dependencies and network. {@code project} is the top-level mapping.
   */
  public static Mapping withDefaults(Mapping given, Mapping project) {
    Mapping service = given;
    for (YamlValue link : given.items("links")) {
      String name = ((Scalar) link).text().split(":", 2)[0];
      service = dependOn(service, name, restarting(link.position()));
    }
    for (var owner : new ComposeSidecars(project).namedBy(given).entrySet()) {
      service = dependOn(service, owner.getKey(), restarting(owner.getValue()));
    }
    for (VolumesFrom.Lender lender : new VolumesFrom(project).lendersOf(given).reversed()) {
      service = dependOn(service, lender.service(), ProjectSchema.started(lender.position()));
    }
    if (given.child("healthcheck").on("disable")) {
      // Docker Compose ignores the test, whereas "docker stack deploy" rejects it.
      service = service.edit("healthcheck", check -> check.without("test"));
    }
    if (given.child("networks").names().isEmpty()
        && !given.has("network_mode")
        && !ComposeProcessSpecConverter.isProcess(given)) {
      service =
          service.edit(
              "networks",
              all ->
                  all.with(ComposeObjectConverter.DEFAULT_NETWORK, Mapping.empty(all.position())));
    }

    return service;
  }

  private static Mapping restarting(SourcePosition position) {
    return ProjectSchema.started(position).with("restart", Scalar.yes(position));
  }

  /** Adds a dependency, unless the file already declares one on that service. */
  private static Mapping dependOn(Mapping service, String name, Mapping dependency) {
    return service.edit("depends_on", all -> all.has(name) ? all : all.with(name, dependency));
  }

  /** A service cannot run without its owner or its lenders, even with {@code required: false}. */
  private static void checkShared(Mapping service, Mapping active, Mapping whole) {
    Map<String, SourcePosition> needed =
        new LinkedHashMap<>(new ComposeSidecars(whole).namedBy(service));
    new VolumesFrom(whole)
        .lendersOf(service)
        .forEach(lender -> needed.putIfAbsent(lender.service(), lender.position()));
    needed.forEach((name, position) -> {
      if (!active.has(name)) {
        throw position.error(describeInactive(name, whole.child("services")));
      }
    });
  }

  private static String describeInactive(String name, Mapping all) {
    return "service %s is not active; activate its profile with --profile %s"
        .formatted(name, ComposeProfiles.namesOf(all.child(name)).getFirst());
  }

  private static void checkDependencies(Mapping dependencies, Mapping active, Mapping all) {
    for (String name : dependencies.names()) {
      if (all.has(name)
          && !active.has(name)
          && !dependencies.child(name).text("required").orElse("").equals("false")) {
        throw dependencies
            .at(name)
            .error(describeInactive(name, all) + ", or set \"required: false\"");
      }
    }
  }
}
