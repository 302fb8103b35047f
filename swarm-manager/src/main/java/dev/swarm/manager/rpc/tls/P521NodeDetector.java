package dev.swarm.manager.rpc.tls;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.Node;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.CommitListener;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.interfaces.ECPublicKey;
import java.util.List;

/**
 * Detects a node whose key is on the P-521 curve. BoringSSL does not accept such a client, so the
 * manager's port must then use the JDK's TLS. Docker Engine and the Swarm daemon create P-256 keys,
 * but the CA also signs P-521 keys for other programs. Thread-safe.
 */
public final class P521NodeDetector implements CommitListener {
  private static final int FIELD_BITS = 521;

  private volatile boolean found;

  /** Whether this manager has seen such a node since it started. */
  public boolean found() {
    return found;
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    for (Delta delta : deltas) {
      for (Delta.Changed<Node> change : delta.nodes()) {
        ByteString before = change.before().map(P521NodeDetector::pem).orElse(ByteString.EMPTY);
        change
            .after()
            .map(P521NodeDetector::pem)
            .filter(pem -> !pem.equals(before))
            .ifPresent(this::inspect);
      }
    }
  }

  @Override
  public void restored(Snapshot snapshot) {
    snapshot.nodes().values().forEach(node -> inspect(pem(node)));
  }

  private static ByteString pem(Node node) {
    return node.certificate().getCertificate();
  }

  private void inspect(ByteString pem) {
    try {
      var certificate = CertificateFactory.getInstance("X.509").generateCertificate(pem.newInput());
      if (certificate.getPublicKey() instanceof ECPublicKey key
          && key.getParams().getCurve().getField().getFieldSize() == FIELD_BITS) {
        found = true;
      }
    } catch (CertificateException e) {
      // A node without a readable certificate cannot connect with either TLS implementation.
    }
  }
}
