package dev.swarm.worker.runtime.host;

import dev.swarm.core.api.Privilege;
import dev.swarm.worker.api.ImagePulls;
import dev.swarm.worker.api.ProxyRequests;
import dev.swarm.worker.engine.Engine;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The values that a {@code DockerRuntime.Builder} has collected. */
public record DockerOptions(
    Optional<Path> socket,
    Optional<Path> pluginDirectory,
    Optional<EnginePlugin> inheritedPlugin,
    Optional<List<String>> dnsStandIn,
    boolean gossip,
    boolean publishIpv6,
    Optional<Path> registryConfig,
    boolean preferLocalImages,
    Set<Privilege> privileges,
    ImagePulls pulls,
    ProxyRequests proxyRequests,
    UnaryOperator<Engine> decorator) {}
