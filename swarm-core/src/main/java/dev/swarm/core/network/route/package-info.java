/** The part of the proxy's state that admission, scheduling and networking share. */
@NullMarked
package dev.swarm.core.network.route;

import org.jspecify.annotations.NullMarked;
