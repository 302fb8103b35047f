package dev.swarm.cli.sim;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.cluster.ClusterSecrets;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.RootCertificate;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.IssuanceStatus;
import docker.swarmkit.v1.NodeTLSInfo;
import docker.swarmkit.v1.RootCA;
import docker.swarmkit.v1.RootRotation;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A fake certificate authority that supplies a fixed sequence of root CA certificates for
 * rotations. It signs nothing: the simulation only tracks which root issued a node's certificate.
 */
final class FakeCertificateAuthority implements ClusterSecrets {
  private static final String END = "-----END CERTIFICATE-----\n";
  private static final List<RootCertificate> ALL = read();

  private int made;
  private int tokens;

  private static List<RootCertificate> read() {
    try (InputStream in = FakeCertificateAuthority.class.getResourceAsStream("roots.pem")) {
      if (in == null) {
        throw new IllegalStateException("roots.pem is missing beside this class");
      }
      List<RootCertificate> all = new ArrayList<>();
      for (String pem : new String(in.readAllBytes(), StandardCharsets.US_ASCII).split(END, 0)) {
        all.add(RootCertificate.parse((pem + END).getBytes(StandardCharsets.US_ASCII)));
      }
      return all;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (CredentialException e) {
      throw new IllegalStateException(e);
    }
  }

  static RootCA first() {
    return RootCA.newBuilder().setCaCert(pem(ALL.getFirst())).build();
  }

  private static ByteString pem(RootCertificate root) {
    return ByteString.copyFrom(root.pem());
  }

  /** Returns a fake node certificate, with the cross-signed root appended during a rotation. */
  static Certificate issued(RootCA by) {
    return Certificate.newBuilder()
        .setStatus(IssuanceStatus.newBuilder().setState(IssuanceStatus.State.ISSUED))
        .setCertificate(
            ByteString.copyFromUtf8("certificate")
                .concat(by.getRootRotation().getCrossSignedCaCert()))
        .build();
  }

  static NodeTLSInfo tlsInfo(ByteString pem) {
    return ALL.stream()
        .filter(root -> pem(root).equals(pem))
        .map(root ->
            NodeTLSInfo.newBuilder()
                .setCertIssuerPublicKey(ByteString.copyFrom(root.publicKey()))
                .build())
        .findFirst()
        .orElseThrow();
  }

  /** Returns whether an unused root remains. As in a real cluster, roots are never reused. */
  boolean hasUnusedRoot() {
    return made < ALL.size() - 1;
  }

  @Override
  public String joinToken(RootCA root) {
    return "token " + ++tokens;
  }

  @Override
  public ByteString unlockKey() {
    return ByteString.copyFromUtf8("key " + ++tokens);
  }

  @Override
  public RootRotation newRoot(RootCA root) {
    made = Math.min(made + 1, ALL.size() - 1);
    return RootRotation.newBuilder()
        .setCaCert(pem(ALL.get(made)))
        .setCaKey(ByteString.copyFromUtf8("its key"))
        .setCrossSignedCaCert(ByteString.copyFromUtf8(" and the old root's word, " + made))
        .build();
  }

  @Override
  public RootRotation givenRoot(RootCA root, ByteString cert, ByteString key) {
    throw new UnsupportedOperationException("nobody gives a root here");
  }
}
