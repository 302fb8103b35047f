/** Tests of the daemon and its node lifecycle. */
@NullMarked
package dev.swarm.cli.daemon;

import org.jspecify.annotations.NullMarked;
