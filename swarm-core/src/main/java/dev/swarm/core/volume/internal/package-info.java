/** Rules about volumes that are not part of the API. */
@NullMarked
package dev.swarm.core.volume.internal;

import org.jspecify.annotations.NullMarked;
