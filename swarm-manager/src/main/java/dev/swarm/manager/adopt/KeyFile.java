package dev.swarm.manager.adopt;

import static dev.swarm.manager.adopt.DockerDirectoryException.damaged;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.UnlockKeyText;
import dev.swarm.manager.adopt.DockerDirectoryException.Reason;
import docker.swarmkit.v1.MaybeEncryptedRecord;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.util.io.pem.PemHeader;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/**
 * A node's private key file. On a manager, its PEM headers hold the data encryption keys (DEKs) of
 * the Raft log, which autolock encrypts with the unlock key.
 */
final class KeyFile {
  private static final String DEK = "raft-dek";

  /** Present during a rotation, when a record may be encrypted with either key. */
  private static final String PENDING_DEK = "raft-dek-pending";

  private final Path file;
  private final String type;
  private final Map<String, String> headers = new HashMap<>();

  private KeyFile(Path file, PemObject block) {
    this.file = file;
    this.type = block.getType();
    for (Object each : block.getHeaders()) {
      PemHeader header = (PemHeader) each;
      headers.put(header.getName(), header.getValue());
    }
  }

  static KeyFile read(Path file) throws IOException, DockerDirectoryException {
    String text = new String(DirectoryFiles.readRequired(file), ISO_8859_1);
    PemObject block;
    try (var reader = new PemReader(new StringReader(text))) {
      block = reader.readPemObject();
    } catch (IOException | RuntimeException e) {
      // The parser reports bad base 64 with unchecked types, and its messages quote the input.
      block = null;
    }
    if (block == null) {
      throw damaged(file, "the file is not well-formed PEM");
    }
    return new KeyFile(file, block);
  }

  /** Whether the key is encrypted, as PKCS#8 or in the RFC 1423 form of older engines. */
  boolean isLocked() {
    return type.equals("ENCRYPTED PRIVATE KEY") || headers.containsKey("DEK-Info");
  }

  /** Returns a decrypter for the Raft log. The unlock key is used only if the file is locked. */
  RecordDecrypter raftDecrypter(Optional<String> unlockKey) throws DockerDirectoryException {
    List<byte[]> keys = new ArrayList<>();
    keys.add(dek(DEK, unlockKey));
    if (headers.containsKey(PENDING_DEK)) {
      keys.add(dek(PENDING_DEK, unlockKey));
    }
    return new RecordDecrypter(keys);
  }

  private byte[] dek(String header, Optional<String> unlockKey) throws DockerDirectoryException {
    String what = "the " + header + " header";
    String value = headers.get(header);
    if (value == null) {
      throw damaged(file, what + " is missing");
    }
    ByteString encoded;
    try {
      encoded = ByteString.copyFrom(Base64.getDecoder().decode(value));
    } catch (IllegalArgumentException e) {
      throw damaged(file, what + " is malformed");
    }
    var record = DirectoryFiles.parse(MaybeEncryptedRecord.parser(), encoded, file, what);
    ByteString key = isLocked() ? unlock(record, unlockKey, what) : record.getData();
    if (key.size() != SecretBox.KEY_BYTES) {
      throw damaged(file, what + " is malformed");
    }
    return key.toByteArray();
  }

  private ByteString unlock(MaybeEncryptedRecord record, Optional<String> unlockKey, String what)
      throws DockerDirectoryException {
    if (unlockKey.isEmpty() || unlockKey.get().isBlank()) {
      throw new DockerDirectoryException(
          Reason.LOCKED,
          file,
          "the swarm is autolocked; enter its unlock key, which 'docker swarm unlock-key' prints"
              + " on a running manager");
    }
    byte[] key;
    try {
      key = UnlockKeyText.parse(unlockKey.get());
    } catch (CredentialException e) {
      throw new DockerDirectoryException(Reason.WRONG_KEY, file, e.getMessage());
    }
    return new RecordDecrypter(List.of(key))
        .tryDecrypt(record, file, what)
        .orElseThrow(() ->
            new DockerDirectoryException(
                Reason.WRONG_KEY,
                file,
                "the unlock key is wrong; if the key was rotated while this manager was"
                    + " stopped, enter the previous key"));
  }
}
