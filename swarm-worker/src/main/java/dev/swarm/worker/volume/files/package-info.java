/** Copies and archives the files of a volume, without trusting the volume or the input. */
@NullMarked
package dev.swarm.worker.volume.files;

import org.jspecify.annotations.NullMarked;
