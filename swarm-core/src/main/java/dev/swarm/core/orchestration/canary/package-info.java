/** A user's requests to promote, pause and resume the updates of services. */
@NullMarked
package dev.swarm.core.orchestration.canary;

import org.jspecify.annotations.NullMarked;
