@NullMarked
package dev.swarm.core.store.codec;

import org.jspecify.annotations.NullMarked;
