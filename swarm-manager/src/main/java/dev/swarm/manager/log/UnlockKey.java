package dev.swarm.manager.log;

import dev.swarm.core.PublicApi;

/**
 * A deprecated alias of the key that unlocks a manager when autolock is on.
 *
 * @deprecated use {@link dev.swarm.manager.raft.storage.UnlockKey}
 */
@Deprecated
@SuppressWarnings("SameNameButDifferent") // the released name is the purpose of this class
@PublicApi
public final class UnlockKey extends dev.swarm.manager.raft.storage.UnlockKey {
  /** Copies a 32-byte key. */
  public UnlockKey(byte[] key) {
    super(key);
  }
}
