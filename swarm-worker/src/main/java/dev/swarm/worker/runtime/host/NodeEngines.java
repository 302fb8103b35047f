package dev.swarm.worker.runtime.host;

import dev.swarm.worker.driver.docker.AttachmentEngine;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.SimpleEngine;
import java.util.List;
import java.util.Optional;

/**
 * The engines (container or process runtimes) that run a node's tasks while the node is in a swarm.
 *
 * @param all all engines combined, for the agent
 * @param attachments attaches standalone containers to networks, if the node has Docker Engine
 * @param inProcess the engines whose tasks end with this JVM
 */
public record NodeEngines(
    Engine all, Optional<AttachmentEngine> attachments, List<SimpleEngine> inProcess) {}
