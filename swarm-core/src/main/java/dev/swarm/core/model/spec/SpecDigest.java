package dev.swarm.core.model.spec;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.swarm.core.Sha256;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Identifies a service spec as an application wrote it. */
public final class SpecDigest {
  private SpecDigest() {}

  public static ByteString of(ServiceSpec spec) {
    byte[] bytes = new byte[spec.getSerializedSize()];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    out.useDeterministicSerialization(); // sorts the labels
    try {
      spec.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ByteString.copyFrom(Sha256.of(bytes));
  }
}
