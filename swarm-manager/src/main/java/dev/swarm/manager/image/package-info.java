/** Asks the nodes' engines about container images. */
@NullMarked
package dev.swarm.manager.image;

import org.jspecify.annotations.NullMarked;
