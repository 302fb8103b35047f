/**
 * Writes and reads encrypted backups of the cluster state, and supports recovery after a restore.
 */
@NullMarked
package dev.swarm.manager.operation.backup;

import org.jspecify.annotations.NullMarked;
