package dev.swarm.worker.agent.session;

import com.google.protobuf.ByteString;
import docker.swarmkit.v1.EncryptionKey;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.WeightedPeer;
import java.time.Duration;
import java.util.List;

/** Receives an agent's session and cluster events. Called on the event loop; must not block. */
public interface AgentListener {
  /** Called when this node has registered with a manager. */
  default void registered(String sessionId) {}

  /** Called when a session is lost or cannot be opened. The agent retries after {@code retryIn}. */
  default void sessionLost(String cause, Duration retryIn) {}

  /** Receives the complete, non-empty list of managers, which the listener should persist. */
  default void managers(List<WeightedPeer> managers) {}

  /** Receives the cluster's root CA certificates as unmodified PEM, when they change. */
  default void rootCertificates(ByteString pem) {}

  /** Receives the network encryption keys, when they change. */
  default void networkKeys(List<EncryptionKey> keys) {}

  /**
   * Receives the managers' object for this node whenever more than its status or metadata changes.
   */
  default void node(Node node) {}

  /** Called when the manager requests an immediate renewal of this node's certificate. */
  default void renewCertificate() {}
}
