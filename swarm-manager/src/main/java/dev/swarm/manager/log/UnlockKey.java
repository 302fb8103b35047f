package dev.swarm.manager.log;

import dev.swarm.core.PublicApi;

/**
 * The unlock key under its former name.
 *
 * @deprecated use {@link dev.swarm.manager.raft.storage.UnlockKey}
 */
@Deprecated
@SuppressWarnings("SameNameButDifferent") // the released name is the purpose of this class
@PublicApi
public final class UnlockKey extends dev.swarm.manager.raft.storage.UnlockKey {
  /**
   * @param key 32 bytes; copied
   */
  public UnlockKey(byte[] key) {
    super(key);
  }
}
