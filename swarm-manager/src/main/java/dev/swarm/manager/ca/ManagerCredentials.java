package dev.swarm.manager.ca;

import dev.swarm.core.control.cluster.RootRotations;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.RootCertificate;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RootCA;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Instant;

/**
 * A new key and certificate for the first manager of a restored or adopted cluster.
 *
 * @param node a new node object that records the certificate
 */
public record ManagerCredentials(NodeIdentity identity, Node node) {
  /** Issues the certificate with the root CA key and the generation in {@code cluster}. */
  public static ManagerCredentials issue(
      String clusterId, Cluster cluster, NodeId id, SecureRandom random, Instant now)
      throws CredentialException {
    RootCA root = cluster.getRootCa();
    KeyPair keys = PrivateKeys.generate(random);
    CertificateRequest request = CertificateRequest.create(keys, random);
    byte[] chain =
        RootRotations.authority(root)
            .issue(
                request,
                new PeerIdentity(clusterId, NodeRole.MANAGER, id.value()),
                CertificateIssuer.validityOf(cluster.getSpec().getCaConfig()),
                cluster.getGeneration(),
                now,
                random);
    RootCertificate trusted = RootCertificate.parse(root.getCaCert().toByteArray());
    return new ManagerCredentials(
        NodeIdentity.of(trusted, chain, keys.getPrivate()),
        ClusterBootstrap.firstManager(id, NodeSpec.Availability.ACTIVE, request, chain));
  }
}
