/** What a machine needs to run Swarm: checks, setup and upgrades. */
@NullMarked
package dev.swarm.core.install;

import org.jspecify.annotations.NullMarked;
