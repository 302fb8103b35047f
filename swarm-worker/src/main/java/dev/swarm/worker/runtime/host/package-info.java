/** Opens a node's engines and its overlay networking. */
@NullMarked
package dev.swarm.worker.runtime.host;

import org.jspecify.annotations.NullMarked;
