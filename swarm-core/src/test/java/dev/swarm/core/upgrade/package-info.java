/** Tests of the upgrade rules. */
@NullMarked
package dev.swarm.core.upgrade;

import org.jspecify.annotations.NullMarked;
