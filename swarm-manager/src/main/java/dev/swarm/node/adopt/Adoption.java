package dev.swarm.node.adopt;

import dev.swarm.core.PublicApi;
import dev.swarm.core.loop.adopt.RevertPreview;
import dev.swarm.worker.api.ConflictException;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.InvalidUnlockKeyException;
import dev.swarm.worker.api.NodeStateException;

/**
 * Takes over this machine's node in a Docker swarm. On Docker's last manager, this node imports the
 * cluster state and leads at the same address, while the workers' containers keep running. On a
 * worker, this node takes over the node's identity.
 *
 * <p>Docker's {@code swarm} directory is renamed to {@code swarm.adopted}, and stays unchanged
 * until {@link #finish}. The caller stops Docker Engine before {@link #adopt} and starts it
 * afterwards. All methods are thread-safe and may block.
 */
@PublicApi
public interface Adoption {
  /**
   * Reports what {@link #adopt} would do, and changes nothing. Docker Engine may be running.
   *
   * @throws InvalidUnlockKeyException if Docker's state is locked and the key is missing or wrong
   * @throws InvalidRequestException if the directory is missing or damaged
   */
  AdoptionPreview check(AdoptRequest request);

  /**
   * Takes over the node, and returns when it has started. A manager pauses orchestration until the
   * other nodes have reconnected and its own engine is back, or until the grace period ends; see
   * {@link #status}.
   *
   * <p>A repeated call continues an interrupted adoption. While orchestration is paused, a repeated
   * call replaces the grace period. The exceptions below mean that nothing was changed.
   *
   * @throws InvalidUnlockKeyException if Docker's state is locked and the key is missing or wrong
   * @throws InvalidRequestException if the directory is missing or damaged, or the swarm uses an
   *     unsupported feature
   * @throws ConflictException if Docker still runs, the swarm has several managers, or the
   *     manager's address or directory cannot be taken over
   * @throws NodeStateException if this node is already in a swarm
   */
  AdoptionStatus adopt(AdoptRequest request);

  /** The progress of the latest adoption on this node. */
  AdoptionStatus status();

  /**
   * Reports what {@link #revert} would lose and what prevents it, and changes nothing.
   *
   * @param unlockKey the unlock key at the time of the adoption; may be empty if that key is still
   *     current and this node's manager runs
   * @throws InvalidUnlockKeyException if Docker's state is locked and no key opens it
   * @throws ConflictException if nothing was adopted, or the adoption is finished
   */
  RevertPreview previewRevert(String unlockKey);

  /**
   * Stops this node, removes its tasks and its swarm state, and moves Docker's directory back. The
   * caller then restarts Docker Engine. Other nodes keep running their tasks. A repeated call
   * completes an interrupted revert.
   *
   * @param unlockKey as for {@link #previewRevert}
   * @throws InvalidUnlockKeyException if Docker's state is locked and no key opens it
   * @throws ConflictException if nothing was adopted, the adoption is finished, or the preview
   *     lists a refusal
   */
  AdoptionStatus revert(String unlockKey);

  /**
   * Deletes Docker's set-aside state, which contains every secret. A revert is then impossible. A
   * repeated call succeeds.
   *
   * @throws ConflictException if nothing was adopted, or the adopted node is not running normally
   */
  AdoptionStatus finish();
}
