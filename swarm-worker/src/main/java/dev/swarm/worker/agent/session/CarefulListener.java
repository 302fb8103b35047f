package dev.swarm.worker.agent.session;

import com.google.protobuf.ByteString;
import docker.swarmkit.v1.EncryptionKey;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.WeightedPeer;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An {@link AgentListener} decorator that logs exceptions, so that they do not stop the agent. */
public final class CarefulListener implements AgentListener {
  private static final Logger LOG = LoggerFactory.getLogger(CarefulListener.class);
  private final AgentListener behind;

  public CarefulListener(AgentListener behind) {
    this.behind = behind;
  }

  @Override
  public void registered(String sessionId) {
    notifyListener(() -> behind.registered(sessionId));
  }

  @Override
  public void sessionLost(String cause, Duration retryIn) {
    notifyListener(() -> behind.sessionLost(cause, retryIn));
  }

  @Override
  public void managers(List<WeightedPeer> managers) {
    notifyListener(() -> behind.managers(managers));
  }

  @Override
  public void rootCertificates(ByteString pem) {
    notifyListener(() -> behind.rootCertificates(pem));
  }

  @Override
  public void networkKeys(List<EncryptionKey> keys) {
    notifyListener(() -> behind.networkKeys(keys));
  }

  @Override
  public void node(Node node) {
    notifyListener(() -> behind.node(node));
  }

  @Override
  public void renewCertificate() {
    notifyListener(behind::renewCertificate);
  }

  private static void notifyListener(Runnable what) {
    try {
      what.run();
    } catch (RuntimeException failure) {
      LOG.error(
          "an event listener callback in this node's agent threw an exception; the agent continues"
              + " to run",
          failure);
    }
  }
}
