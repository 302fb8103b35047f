/** The tar format, as nodes and clients write it. */
@NullMarked
package dev.swarm.host.tar;

import org.jspecify.annotations.NullMarked;
