/** Asks the nodes' engines about container images. */
@NullMarked
package dev.swarm.manager.operation.image;

import org.jspecify.annotations.NullMarked;
