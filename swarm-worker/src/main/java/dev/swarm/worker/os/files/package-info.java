/** Copies and archives the files of a volume, without trusting the volume or the input. */
@NullMarked
package dev.swarm.worker.os.files;

import org.jspecify.annotations.NullMarked;
