package dev.swarm.cli.sim.outcome;

import dev.swarm.v1.Preview;
import dev.swarm.v1.PreviewedOperation;
import docker.swarmkit.v1.Service;
import java.util.List;
import java.util.Optional;

/**
 * A request that a command has sent right after its preview.
 *
 * @param services what {@code service ls} showed before
 * @param preview empty if the preview was refused
 */
public record PreviewedRequest(
    Operation command,
    PreviewedOperation request,
    List<Service> services,
    Optional<Preview> preview) {}
