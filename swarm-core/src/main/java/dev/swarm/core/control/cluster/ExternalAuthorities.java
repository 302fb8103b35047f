package dev.swarm.core.control.cluster;

import com.google.protobuf.ByteString;
import docker.swarmkit.v1.CAConfig;
import docker.swarmkit.v1.ExternalCA;
import docker.swarmkit.v1.RootCA;
import java.net.URI;
import java.util.List;

/** Selects the external CAs in the cluster's spec that may sign node certificates. */
public final class ExternalAuthorities {
  private ExternalAuthorities() {}

  /**
   * Returns the URLs of the external CAs that sign node certificates; empty if managers sign them.
   * During a root CA rotation, only CAs for the new root count.
   */
  public static List<URI> of(CAConfig config, RootCA root) {
    ByteString signing = RootRotations.signing(root);
    return config.getExternalCasList().stream()
        .filter(authority -> signsFor(authority, signing, root.getCaCert()))
        .map(authority -> URI.create(authority.getUrl()))
        .toList();
  }

  static boolean signFor(CAConfig config, ByteString cert, ByteString usual) {
    return config.getExternalCasList().stream()
        .anyMatch(authority -> signsFor(authority, cert, usual));
  }

  /**
   * Whether the external CA issues certificates under the root certificate {@code cert}. One
   * configured without a root certificate is assumed to use {@code usual}.
   */
  private static boolean signsFor(ExternalCA authority, ByteString cert, ByteString usual) {
    return authority.getCaCert().isEmpty()
        ? cert.equals(usual)
        : authority.getCaCert().equals(cert);
  }
}
