package dev.swarm.compose.file;

import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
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
              service = withDefaults(files.resolveInProject(service, "label_file", "labels"));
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

  public static Mapping withDefaults(Mapping given) {
    Mapping service = given;
    for (YamlValue link : given.items("links")) {
      String name = ((Scalar) link).text().split(":", 2)[0];
      service =
          service.edit(
              "depends_on",
              all ->
                  all.has(name)
                      ? all
                      : all.with(
                          name,
                          ProjectSchema.started(link.position())
                              .with("restart", Scalar.yes(link.position()))));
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

  private static void checkDependencies(Mapping dependencies, Mapping active, Mapping all) {
    for (String name : dependencies.names()) {
      if (all.has(name)
          && !active.has(name)
          && !dependencies.child(name).text("required").orElse("").equals("false")) {
        throw dependencies
            .at(name)
            .error(
                "service %s is not active; activate its profile with --profile %s, or set \"required: false\""
                    .formatted(name, ComposeProfiles.namesOf(all.child(name)).getFirst()));
      }
    }
  }
}
