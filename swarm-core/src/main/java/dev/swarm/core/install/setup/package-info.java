/** Plans the installation of Swarm on hosts, and the swarm that they form. */
@NullMarked
package dev.swarm.core.install.setup;

import org.jspecify.annotations.NullMarked;
