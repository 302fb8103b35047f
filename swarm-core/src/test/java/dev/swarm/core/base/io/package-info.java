@NullMarked
package dev.swarm.core.base.io;

import org.jspecify.annotations.NullMarked;
