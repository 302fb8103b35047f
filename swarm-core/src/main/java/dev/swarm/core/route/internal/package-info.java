/** The part of the proxy's state that admission, scheduling and networking share. */
@NullMarked
package dev.swarm.core.route.internal;

import org.jspecify.annotations.NullMarked;
