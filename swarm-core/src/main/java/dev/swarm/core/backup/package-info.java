/** The parts of the backup format that need no key: the text header and the checksum. */
@NullMarked
package dev.swarm.core.backup;

import org.jspecify.annotations.NullMarked;
