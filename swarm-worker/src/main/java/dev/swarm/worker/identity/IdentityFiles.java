package dev.swarm.worker.identity;

import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.host.DurableFiles;
import dev.swarm.host.DurableFiles.Readers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Optional;

/**
 * Stores a node's TLS identity under Docker's file names: {@code swarm-root-ca.crt}, {@code
 * swarm-node.crt} and {@code swarm-node.key}. The directory has mode 0700 and the key 0600. A crash
 * during a store leaves the old or the new identity. Not thread-safe.
 */
public final class IdentityFiles {
  private static final String ROOT = "swarm-root-ca.crt";
  private static final String CHAIN = "swarm-node.crt";
  private static final String KEY = "swarm-node.key";
  private static final String NEXT = ".next";
  private static final String OWNER_ONLY = "rwx------";
  private static final int BYTES_MAX = 64 * 1024;

  private final Path directory;
  private final SecureRandom random;
  private Optional<String> passphrase = Optional.empty();

  public IdentityFiles(Path directory, SecureRandom random) {
    this.directory = directory;
    this.random = random;
  }

  /**
   * Returns whether the stored key is encrypted, so that {@link #lock} must supply a passphrase.
   */
  public boolean isLocked() throws IOException {
    try {
      if (!Files.exists(directory.resolve(CHAIN))) {
        return false; // a crash during delete can leave a key that belongs to no identity
      }
      Optional<byte[]> key = read(KEY);
      if (key.isEmpty()) {
        // A crash during the first store leaves the certificate with only the pending key.
        key = read(KEY + NEXT);
      }
      return key.isPresent()
          && (PrivateKeys.isEncrypted(key.get()) || needsEncryptedPendingKey(key.get()));
    } catch (CredentialException e) {
      return false; // load reports the error
    }
  }

  /**
   * Whether an interrupted {@link #store} left the certificate's private key only in the encrypted
   * {@code .next} file.
   */
  private boolean needsEncryptedPendingKey(byte[] key) throws IOException, CredentialException {
    Optional<byte[]> pending = read(KEY + NEXT);
    if (pending.isEmpty() || !PrivateKeys.isEncrypted(pending.get())) {
      return false;
    }
    RootCertificate root = RootCertificate.parse(required(ROOT));
    byte[] chain = required(CHAIN);
    try {
      var _ = assemble(root, chain, key);
      return false;
    } catch (CredentialException mismatch) {
      return true;
    }
  }

  /**
   * Returns whether the stored certificate is for {@code nodeId} or is unreadable; false if it is
   * missing. Needs no passphrase.
   */
  public boolean mayBelongTo(String nodeId) {
    try {
      Optional<X509Certificate> leaf = leaf();
      return leaf.isPresent() && PeerIdentity.of(leaf.get()).nodeId().equals(nodeId);
    } catch (IOException | CertificateException | CredentialException e) {
      return true;
    }
  }

  /**
   * Returns false if the stored certificate is readable and {@code root} did not sign it directly.
   * Needs no passphrase.
   */
  public boolean mayBeIssuedBy(RootCertificate root) {
    try {
      return leaf()
          .map(leaf -> root.certificates().stream().anyMatch(issuer -> isSignedBy(leaf, issuer)))
          .orElse(true);
    } catch (IOException | CertificateException e) {
      return true;
    }
  }

  private static boolean isSignedBy(X509Certificate certificate, X509Certificate issuer) {
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private Optional<X509Certificate> leaf() throws IOException, CertificateException {
    Optional<byte[]> chain = read(CHAIN);
    return chain.isEmpty()
        ? Optional.empty()
        : Optional.of(
            (X509Certificate)
                CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(chain.get())));
  }

  /** Sets the passphrase for later loads and stores of the private key; empty for none. */
  public void lock(Optional<String> with) {
    passphrase = with;
  }

  /**
   * Loads the stored identity, even if expired. Returns empty if this node never joined.
   *
   * @throws CredentialException if a file is missing, malformed or does not match the others
   */
  public Optional<NodeIdentity> load() throws IOException, CredentialException {
    Optional<byte[]> chain = read(CHAIN);
    if (chain.isEmpty()) {
      return Optional.empty();
    }
    RootCertificate root = RootCertificate.parse(required(ROOT));
    Optional<byte[]> pendingKey = read(KEY + NEXT);
    if (pendingKey.isPresent()) {
      Optional<NodeIdentity> finished = finish(root, chain.get(), pendingKey.get());
      if (finished.isPresent()) {
        return finished;
      }
    }
    return Optional.of(assemble(root, chain.get(), required(KEY)));
  }

  /** Writes the root CA, certificate and private key durably. */
  public void store(NodeIdentity identity) throws IOException {
    DurableFiles.createDirectory(directory);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(OWNER_ONLY));
    write(ROOT, identity.root().pem(), Readers.EVERYBODY);
    write(KEY, encoded(identity.key()), Readers.OWNER);
    write(CHAIN, identity.chainPem(), Readers.EVERYBODY);
    DurableFiles.force(directory);
    publish(ROOT);
    // The key goes last, so that after a crash the pending key file can complete the store.
    publish(CHAIN);
    publish(KEY);
  }

  /** Deletes the files. A crash leaves the whole identity or none. */
  public void delete() throws IOException {
    passphrase = Optional.empty();
    // The certificate decides whether an identity exists, so its removal must reach the disk first.
    if (Files.deleteIfExists(directory.resolve(CHAIN))) {
      DurableFiles.force(directory);
    }
    for (String name : new String[] {CHAIN, KEY, ROOT}) {
      Files.deleteIfExists(directory.resolve(name));
      Files.deleteIfExists(directory.resolve(name + NEXT));
    }
    if (Files.isDirectory(directory)) {
      DurableFiles.force(directory);
    }
  }

  /**
   * Installs the private key left by an interrupted {@link #store}, if it matches the certificate.
   */
  private Optional<NodeIdentity> finish(RootCertificate root, byte[] chain, byte[] pendingKey)
      throws IOException {
    NodeIdentity identity;
    try {
      identity = assemble(root, chain, pendingKey);
    } catch (CredentialException e) {
      // The store crashed earlier: the pending key's certificate was never installed.
      return Optional.empty();
    }
    publish(KEY);
    return Optional.of(identity);
  }

  private byte[] encoded(PrivateKey key) {
    return passphrase
        .map(secret -> PrivateKeys.encode(key, secret, random))
        .orElseGet(() -> PrivateKeys.encode(key));
  }

  private NodeIdentity assemble(RootCertificate root, byte[] chain, byte[] key)
      throws CredentialException {
    boolean opened = passphrase.isPresent() && PrivateKeys.isEncrypted(key);
    return NodeIdentity.of(
        root,
        chain,
        opened ? PrivateKeys.decode(key, passphrase.orElseThrow()) : PrivateKeys.decode(key));
  }

  private byte[] required(String name) throws IOException, CredentialException {
    return read(name)
        .orElseThrow(() ->
            new CredentialException(
                directory.resolve(name) + " is missing; leave the swarm" + " and join again"));
  }

  private Optional<byte[]> read(String name) throws IOException {
    try (var in = Files.newInputStream(directory.resolve(name))) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new IOException(directory.resolve(name) + " is too large to be a certificate");
      }
      return Optional.of(bytes);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private void write(String name, byte[] bytes, Readers readers) throws IOException {
    DurableFiles.write(directory.resolve(name + NEXT), bytes, readers);
  }

  private void publish(String name) throws IOException {
    DurableFiles.publish(directory.resolve(name + NEXT), directory.resolve(name));
  }
}
