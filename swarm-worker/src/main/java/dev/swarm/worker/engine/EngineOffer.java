package dev.swarm.worker.engine;

import dev.swarm.core.PublicApi;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeCondition;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.Resources;
import java.util.Collection;
import java.util.Comparator;
import java.util.Objects;

/**
 * The platform, resources and capabilities that an engine contributes to a node's description.
 *
 * @param engine version, labels and plugins; a plugin of type {@link #RUNTIME} names a supported
 *     runtime. A node that lists no runtime runs only containers.
 */
@PublicApi
public record EngineOffer(Platform platform, Resources resources, EngineDescription engine) {
  /** The plugin type under which runtimes are advertised. */
  public static final String RUNTIME = Node.RUNTIME_PLUGIN;

  public EngineOffer {
    Objects.requireNonNull(platform, "platform");
    Objects.requireNonNull(resources, "resources");
    Objects.requireNonNull(engine, "engine");
  }

  /**
   * Returns a copy that reports node problems, such as low disk space, to {@code swarm health}.
   * Their order does not affect the result.
   *
   * @hidden
   */
  @PublicApi.Excluded
  public EngineOffer withConditions(Collection<NodeCondition> conditions) {
    EngineDescription.Builder extended = engine.toBuilder();
    conditions.stream()
        .distinct()
        .filter(condition -> !engine.getPluginsList().contains(condition.toPlugin()))
        .sorted(Comparator.comparing(NodeCondition::kind).thenComparing(NodeCondition::detail))
        .limit(NodeCondition.COUNT_MAX)
        .forEach(condition -> extended.addPlugins(condition.toPlugin()));
    return new EngineOffer(platform, resources, extended.build());
  }

  /** Whether this offer was made by {@link #away}. */
  public boolean isAway() {
    return engine.getPluginsList().stream()
        .anyMatch(plugin ->
            plugin.getType().equals(RUNTIME) && plugin.getName().equals(Node.ENGINE_AWAY));
  }

  /**
   * Returns a copy that tells the managers that the engine is unreachable, by listing {@code
   * engine-away} as its only runtime.
   */
  public EngineOffer away() {
    EngineDescription.Builder less = engine.toBuilder().clearPlugins();
    less.addPluginsBuilder().setType(RUNTIME).setName(Node.ENGINE_AWAY);
    engine.getPluginsList().stream()
        .filter(plugin -> !plugin.getType().equals(RUNTIME))
        .forEach(less::addPlugins);
    return new EngineOffer(platform, resources, less.build());
  }
}
