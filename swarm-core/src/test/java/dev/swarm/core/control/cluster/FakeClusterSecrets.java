package dev.swarm.core.control.cluster;

import com.google.protobuf.ByteString;
import dev.swarm.core.pki.CredentialException;
import docker.swarmkit.v1.RootCA;
import docker.swarmkit.v1.RootRotation;

final class FakeClusterSecrets implements ClusterSecrets {
  private int unlockKeys;

  @Override
  public String joinToken(RootCA root) {
    return "new for " + root.getCaCert().toStringUtf8();
  }

  @Override
  public ByteString unlockKey() {
    return ByteString.copyFromUtf8("key " + ++unlockKeys);
  }

  @Override
  public RootRotation newRoot(RootCA root) {
    return RootRotation.newBuilder()
        .setCaCert(ByteString.copyFromUtf8("new after " + root.getCaCert().toStringUtf8()))
        .setCaKey(ByteString.copyFromUtf8("its key"))
        .build();
  }

  @Override
  public RootRotation givenRoot(RootCA root, ByteString cert, ByteString key)
      throws CredentialException {
    if (!cert.toStringUtf8().startsWith("root")) {
      throw new CredentialException("it is no root");
    }
    return RootRotation.newBuilder().setCaCert(cert).setCaKey(key).build();
  }
}
