package dev.swarm.cli.daemon;

import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.Validity;
import dev.swarm.worker.identity.IdentityFiles;
import dev.swarm.worker.identity.NodeDirectory;
import docker.swarmkit.v1.RootCA;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;

/** Changes the dates of a stopped node's certificate, which stands in for the passing of time. */
final class StoredCertificate {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final IdentityFiles files;
  private final Path chain;
  private final RootCA root;

  StoredCertificate(TestNode node, TestNode manager) {
    this(node, manager, Optional.empty());
  }

  /** {@code manager} must be running, because it supplies the root CA key. */
  StoredCertificate(TestNode node, TestNode manager, Optional<String> unlockKey) {
    files = new NodeDirectory(node.dataDir, RANDOM).identity();
    files.lock(unlockKey);
    chain = node.dataDir.resolve("swarm/certificates/swarm-node.crt");
    root =
        manager
            .node()
            .manager()
            .orElseThrow()
            .requests()
            .snapshot()
            .cluster()
            .orElseThrow()
            .object()
            .getRootCa();
  }

  /** Reads only the certificate, because {@link #load} would interfere with a running node. */
  X509Certificate certificate() throws IOException, CertificateException {
    try (InputStream in = Files.newInputStream(chain)) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  NodeIdentity load() throws IOException, CredentialException {
    return files.load().orElseThrow();
  }

  void expireAt(Instant until) throws IOException, CredentialException {
    validBetween(until.minus(Validity.DEFAULT.lifetime()), until);
  }

  void validBetween(Instant from, Instant until) throws IOException, CredentialException {
    NodeIdentity now = load();
    byte[] chain =
        CertificateAuthority.load(root.getCaCert().toByteArray(), root.getCaKey().toByteArray())
            .reissue(now, from, until, RANDOM);
    files.store(NodeIdentity.of(now.root(), chain, now.key()));
  }
}
