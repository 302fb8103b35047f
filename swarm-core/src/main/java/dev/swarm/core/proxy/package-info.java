/** Decides the HTTPS proxy's configuration, and when its certificates are ordered. */
@NullMarked
package dev.swarm.core.proxy;

import org.jspecify.annotations.NullMarked;
