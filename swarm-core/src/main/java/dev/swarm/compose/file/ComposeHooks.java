package dev.swarm.compose.file;

import static dev.swarm.compose.yaml.ComposeValueSchemas.BOOLEAN;
import static dev.swarm.compose.yaml.ComposeValueSchemas.PROJECT_COMMAND;
import static dev.swarm.compose.yaml.ComposeValueSchemas.TEXT;
import static dev.swarm.compose.yaml.ComposeValueSchemas.VARIABLES;
import static dev.swarm.compose.yaml.ComposeValueSchemas.list;

import dev.swarm.compose.yaml.ComposeSchema;
import dev.swarm.compose.yaml.YamlMappingSchema;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.base.text.ProcessText;
import dev.swarm.core.model.spec.LifecycleHook;
import dev.swarm.core.model.spec.LifecycleHooks;
import docker.swarmkit.v1.ContainerSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads a project's {@code pre_start}, {@code post_start} and {@code pre_stop}. */
public final class ComposeHooks {
  private static final YamlMappingSchema HOOK =
      new YamlMappingSchema()
          .field("command", PROJECT_COMMAND)
          .field("user", TEXT)
          .field("privileged", BOOLEAN)
          .field("working_dir", TEXT)
          .field("environment", VARIABLES);

  /** The schema of {@code post_start} and {@code pre_stop}. */
  static final ComposeSchema COMMANDS = list(HOOK);

  private static final Set<String> APPLIED_KEYS =
      Set.of("command", "user", "privileged", "working_dir", "environment", "image", "per_replica");

  private ComposeHooks() {}

  /** Returns the schema of {@code pre_start}, whose steps may have the keys of a service. */
  static ComposeSchema steps(YamlMappingSchema service) {
    return list(service.copy().field("privileged", BOOLEAN).field("per_replica", BOOLEAN));
  }

  /** Whether Docker Compose runs hooks before it starts the services that depend on this one. */
  public static boolean delayDependents(Mapping service) {
    return !service.items(LifecycleHooks.PRE_START.key()).isEmpty()
        || !service.items(LifecycleHooks.POST_START.key()).isEmpty();
  }

  /** Stores a service's hooks in its container spec, which must have its environment. */
  public static void addTo(ContainerSpec.Builder container, Mapping service, ComposeLoader loader) {
    for (LifecycleHooks point : LifecycleHooks.values()) {
      if (!service.has(point.key())) {
        continue;
      }
      point.set(
          container,
          service.mappings(point.key()).stream().map(hook -> read(hook, service, loader)).toList());
      Optional<String> problem = point.problem(container.build());
      if (problem.isPresent()) {
        throw service.at(point.key()).error(problem.get());
      }
    }
  }

  private static LifecycleHook read(Mapping hook, Mapping service, ComposeLoader loader) {
    for (String key : hook.names()) {
      if (!APPLIED_KEYS.contains(key) && !key.startsWith("x-")) {
        throw hook.at(key)
            .error(
                "a pre_start step takes this setting from its service; set it on the service, or"
                    + " make the step a service that this one awaits with"
                    + " service_completed_successfully");
      }
    }
    String image = hook.text("image").orElse("");
    // The service's own image may be built, or pinned to a digest.
    boolean hasOwnImage = !image.equals(service.text("image").orElse(""));
    return new LifecycleHook(
        hook.texts("command"),
        hook.text("user").orElse(""),
        hook.text("working_dir").orElse(""),
        environment(hook.child("environment"), loader),
        hook.on("privileged"),
        hasOwnImage ? image : "",
        hook.on("per_replica"));
  }

  /** A name without a value gets the client's value, if there is one. */
  private static List<String> environment(Mapping variables, ComposeLoader loader) {
    List<String> entries = new ArrayList<>();
    for (String name : variables.names()) {
      String value =
          variables.has(name)
              ? variables.text(name).orElseThrow()
              : ProcessText.variable(loader.variablesAt(variables.at(name)), name);
      if (value != null) {
        entries.add(name + "=" + value);
      }
    }
    return entries;
  }
}
