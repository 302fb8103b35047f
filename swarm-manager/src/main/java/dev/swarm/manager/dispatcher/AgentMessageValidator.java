package dev.swarm.manager.dispatcher;

import docker.swarmkit.v1.EncryptionKey;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.Task;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Validates messages to agents so that they cannot crash Docker Engine. Docker Engine dereferences
 * some fields without a nil check and stores a task before running it, so one incomplete message
 * crashes it at every later start. docs/design/architecture.md lists the required fields.
 */
final class AgentMessageValidator {
  private static final int KEYS_A_SUBSYSTEM = 3;
  private static final int KEY_BYTES = 16;

  private AgentMessageValidator() {}

  static Optional<String> problem(Task task) {
    if (task.getId().isEmpty() || task.getNodeId().isEmpty()) {
      return Optional.of("the task has no ID or no node ID");
    }
    switch (task.getSpec().getRuntimeCase()) {
      case RUNTIME_NOT_SET -> {
        return Optional.of("the task has no runtime");
      }
      case CONTAINER -> {
        if (task.getSpec().getContainer().getImage().isEmpty()) {
          return Optional.of("the task has no image");
        }
      }
      case GENERIC -> {
        if (!task.getSpec().getGeneric().hasPayload()) {
          return Optional.of("the task's generic runtime spec has no payload");
        }
      }
      case ATTACHMENT -> {}
    }
    return attachments(task.getNetworksList());
  }

  private static Optional<String> attachments(List<NetworkAttachment> attachments) {
    for (NetworkAttachment attachment : attachments) {
      Optional<String> problem = problem(attachment);
      if (problem.isPresent()) {
        return problem;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> problem(NetworkAttachment attachment) {
    if (!attachment.hasNetwork()) {
      return Optional.of("a network attachment does not name its network");
    }
    Network network = attachment.getNetwork();
    if (!network.hasDriverState()) {
      return Optional.of("network " + network.getId() + " has no driver state");
    }
    if (network.getSpec().getIngress() && !network.hasIpam()) {
      return Optional.of("the ingress network " + network.getId() + " has no IPAM configuration");
    }
    if (network.hasIpam() && !network.getIpam().hasDriver()) {
      return Optional.of(
          "network " + network.getId() + " has an IPAM configuration without a driver");
    }
    return Optional.empty();
  }

  // Docker Engine rejects the whole key set if one key is wrong, and the error goes unnoticed.
  private static Optional<String> keys(List<EncryptionKey> keys) {
    Map<String, Integer> bySubsystem = new HashMap<>();
    Set<Long> times = new HashSet<>();
    for (EncryptionKey key : keys) {
      bySubsystem.merge(key.getSubsystem(), 1, Integer::sum);
      if (!times.add(key.getLamportTime()) || key.getKey().size() != KEY_BYTES) {
        return Optional.of(
            "a network encryption key has a duplicate Lamport time or the wrong size");
      }
    }
    return bySubsystem.values().stream().allMatch(count -> count == KEYS_A_SUBSYSTEM)
        ? Optional.empty()
        : Optional.of(
            "the session message does not have the number of network encryption keys that Docker"
                + " Engine requires");
  }

  static Optional<String> problem(SessionMessage message) {
    if (message.getSessionId().isEmpty()) {
      return Optional.of("the session message has no session ID");
    }
    if (message.getManagersList().stream()
        .anyMatch(m -> !m.hasPeer() || m.getPeer().getAddr().isEmpty())) {
      return Optional.of("a manager in the session message has no address");
    }
    if (message.getManagersCount() == 0) {
      return Optional.of(
          "the session message lists no managers, which would make the node forget all managers");
    }
    Optional<String> keys = keys(message.getNetworkBootstrapKeysList());
    if (keys.isPresent()) {
      return keys;
    }
    Node node = message.getNode();
    if (node.hasAttachment() && !node.getAttachment().hasNetwork()) {
      return Optional.of("the node's deprecated network attachment field does not name a network");
    }
    return attachments(node.getAttachmentsList());
  }
}
