/** Takes over a node of Docker's swarm mode; see {@link dev.swarm.node.adopt.Adoption}. */
@NullMarked
@PublicApi
package dev.swarm.node.adopt;

import dev.swarm.core.PublicApi;
import org.jspecify.annotations.NullMarked;
