/** Reads Docker Engine's {@code swarm} directory without changing or locking it. */
@NullMarked
package dev.swarm.manager.adopt;

import org.jspecify.annotations.NullMarked;
