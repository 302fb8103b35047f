package dev.swarm.manager.log;

/**
 * The unlock key under its former name.
 *
 * @deprecated use {@link dev.swarm.manager.raft.storage.UnlockKey}
 */
@Deprecated
@SuppressWarnings("SameNameButDifferent") // the released name is the purpose of this class
public final class UnlockKey extends dev.swarm.manager.raft.storage.UnlockKey {
  /**
   * @param key 32 bytes; copied
   */
  public UnlockKey(byte[] key) {
    super(key);
  }
}
