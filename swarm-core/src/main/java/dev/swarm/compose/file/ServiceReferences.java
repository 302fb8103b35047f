package dev.swarm.compose.file;

import dev.swarm.compose.yaml.YamlValue.Mapping;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the service behind {@code service:NAME} or {@code container:NAME}.
 *
 * @param project the project's top-level mapping
 */
record ServiceReferences(Mapping project) {
  static final String SERVICE = "service:";
  static final String CONTAINER = "container:";

  static boolean isReference(String text) {
    return text.startsWith(SERVICE) || text.startsWith(CONTAINER);
  }

  /** Returns the service's short name; empty if the project has no such service or container. */
  Optional<String> resolve(String reference) {
    Mapping services = project.child("services");
    if (reference.startsWith(SERVICE)) {
      return Optional.of(nameIn(reference)).filter(services::has);
    }
    if (!reference.startsWith(CONTAINER)) {
      return Optional.empty();
    }
    return services.names().stream()
        .filter(service -> hasContainer(service, nameIn(reference)))
        .findFirst();
  }

  /** Docker Compose numbers the containers that have no name. Version 1 used underscores. */
  private boolean hasContainer(String service, String container) {
    String numbered =
        Pattern.quote(project.text("name").orElse("")) + "[-_]" + Pattern.quote(service) + "[-_]1";
    return project
        .child("services")
        .child(service)
        .text("container_name")
        .map(container::equals)
        .orElseGet(() -> container.matches(numbered));
  }

  /** Explains a reference that does not {@link #resolve}. */
  static String describeMissing(String reference) {
    if (reference.startsWith(SERVICE)) {
      return "undefined service \"%s\"; declare it under \"services:\""
          .formatted(nameIn(reference));
    }
    return "container \"%s\" is not part of this project, and may be on another node; add its service to this project, for example with \"include:\""
        .formatted(nameIn(reference));
  }

  private static String nameIn(String reference) {
    return reference.substring(reference.indexOf(':') + 1);
  }
}
