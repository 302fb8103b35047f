package dev.swarm.core.control.cluster;

import com.google.protobuf.ByteString;
import dev.swarm.core.pki.CredentialException;
import docker.swarmkit.v1.RootCA;
import docker.swarmkit.v1.RootRotation;

/**
 * Generates join tokens, keys and certificates for request handlers, which must not use randomness
 * or clocks themselves. Thread-safe. The results are never logged.
 */
public interface ClusterSecrets {
  String joinToken(RootCA root);

  ByteString unlockKey();

  /**
   * Generates a new root CA, cross-signed by the current {@code root}, to start a CA rotation.
   *
   * @throws CredentialException with a message for users, if {@code root} cannot cross-sign
   */
  RootRotation newRoot(RootCA root) throws CredentialException;

  /**
   * Prepares a CA rotation from the current {@code root} to a root CA that the user supplied.
   *
   * @param cert one certificate in PEM, kept byte for byte
   * @param key its key in PEM; empty if an external CA holds it
   * @throws CredentialException with a message for users, if they do not form a valid CA
   */
  RootRotation givenRoot(RootCA root, ByteString cert, ByteString key) throws CredentialException;
}
