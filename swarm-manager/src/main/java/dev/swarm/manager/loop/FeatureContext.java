package dev.swarm.manager.loop;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.model.NodeId;
import dev.swarm.host.ManagedPlugins;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.ExecutorService;

/**
 * The parts of a manager that its features share. The manager closes them after the features.
 *
 * @param directory empty if the manager keeps its state in memory
 */
public record FeatureContext(
    NodeId self,
    Optional<Path> directory,
    ReplicatedLog log,
    ControlLoop control,
    EventLoop memberEvents,
    EventLoop logEvents,
    ExecutorService blocking,
    Clock clock,
    IdSource ids,
    SecureRandom random,
    ManagedPlugins plugins) {

  public Optional<Path> subdirectory(String name) {
    return directory.map(parent -> parent.resolve(name));
  }
}
