package dev.swarm.core.network.kernel;

import com.google.protobuf.ByteString;
import docker.swarmkit.v1.EncryptionKey;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The cluster's IPsec keys, normally three. A node encrypts with the second newest and decrypts
 * with any of them, so nodes that are one key rotation apart lose no traffic.
 *
 * @param all at least one key, oldest first
 */
public record IpsecKeys(List<Key> all) {
  private static final String SUBSYSTEM = "networking:ipsec";
  private static final List<Integer> AES_KEY_BYTES = List.of(16, 24, 32);

  public IpsecKeys {
    all = List.copyOf(all);
  }

  /**
   * An AES key.
   *
   * @param tag the low 32 bits of the key's Lamport time
   */
  public record Key(int tag, ByteString secret) {
    @Override
    public String toString() {
      return "key " + Integer.toUnsignedString(tag);
    }
  }

  /** The IPsec keys among the network bootstrap keys from a manager; empty if there are none. */
  public static Optional<IpsecKeys> of(List<EncryptionKey> bootstrapKeys) {
    List<Key> keys =
        bootstrapKeys.stream()
            .filter(key -> key.getSubsystem().equals(SUBSYSTEM))
            .filter(key -> AES_KEY_BYTES.contains(key.getKey().size()))
            .sorted(Comparator.comparingLong(EncryptionKey::getLamportTime))
            .map(key -> new Key((int) key.getLamportTime(), key.getKey()))
            .toList();
    return keys.isEmpty() ? Optional.empty() : Optional.of(new IpsecKeys(keys));
  }

  /** The key for outgoing traffic. */
  Key primary() {
    return all.get(all.size() / 2);
  }
}
