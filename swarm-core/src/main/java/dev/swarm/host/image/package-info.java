/** Reads a local container image and pushes it to the managers, for the CLI and the Java client. */
@NullMarked
package dev.swarm.host.image;

import org.jspecify.annotations.NullMarked;
