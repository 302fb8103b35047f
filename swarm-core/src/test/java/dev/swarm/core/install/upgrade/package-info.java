/** Tests of the upgrade rules. */
@NullMarked
package dev.swarm.core.install.upgrade;

import org.jspecify.annotations.NullMarked;
