package dev.swarm.manager.rpc.api;

import dev.swarm.core.control.cluster.ClusterSecrets;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.model.NodeId;
import docker.swarmkit.v1.ManagerStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The callbacks that the Control gRPC service needs besides the cluster state, such as Raft member
 * status and token generation. They may be called from any thread and must not block.
 *
 * @param managers returns a node's Raft member status; empty for a non-member
 * @param secrets generates the cluster's tokens and keys
 * @param voters the voting members of the Raft group
 * @param setAside describes the objects that are quarantined after an internal error
 * @param answers builds read responses, which takes time for long lists
 */
public record ControlSettings(
    Function<NodeId, Optional<ManagerStatus>> managers,
    ClusterSecrets secrets,
    Voters voters,
    Supplier<List<String>> setAside,
    Executor answers) {}
