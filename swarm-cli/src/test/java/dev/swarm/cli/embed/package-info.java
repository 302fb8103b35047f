/** Programs that embed the lower-level Manager and Worker API, and checks of the embedding docs. */
@NullMarked
package dev.swarm.cli.embed;

import org.jspecify.annotations.NullMarked;
