package dev.swarm.manager.adopt;

import static dev.swarm.manager.adopt.DockerDirectoryException.damaged;
import static dev.swarm.manager.adopt.DockerDirectoryException.unsupported;

import com.google.protobuf.ByteString;
import docker.swarmkit.v1.MaybeEncryptedRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Decrypts SwarmKit's encrypted records with the first of several keys that fits. */
final class RecordDecrypter {
  private final List<byte[]> keys;

  RecordDecrypter(List<byte[]> keys) {
    this.keys = List.copyOf(keys);
  }

  /**
   * Decrypts a Raft entry or a snapshot.
   *
   * @param what names the part of {@code file} in an error message
   */
  ByteString decrypt(MaybeEncryptedRecord record, Path file, String what)
      throws DockerDirectoryException {
    return tryDecrypt(record, file, what)
        .orElseThrow(() ->
            damaged(
                file,
                "the key in certificates/swarm-node.key does not decrypt "
                    + what
                    + "; both files must come from the same manager at the same time"));
  }

  /** Returns the plaintext, or nothing if no key fits. */
  Optional<ByteString> tryDecrypt(MaybeEncryptedRecord record, Path file, String what)
      throws DockerDirectoryException {
    return switch (record.getAlgorithm()) {
      case SECRETBOX_SALSA20_POLY1305 ->
          keys.stream()
              .flatMap(key -> SecretBox.open(key, record.getNonce(), record.getData()).stream())
              .findFirst();
      case NONE -> throw damaged(file, what + " is not encrypted");
      case FERNET_AES_128_CBC -> throw unsupported(file, what + " was encrypted in FIPS mode");
      case UNRECOGNIZED ->
          throw unsupported(
              file, what + " uses encryption algorithm " + record.getAlgorithmValue());
    };
  }
}
