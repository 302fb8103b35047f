/** The decisions about backups and restores, and the parts of the backup file that need no key. */
@NullMarked
package dev.swarm.core.operation.backup;

import org.jspecify.annotations.NullMarked;
