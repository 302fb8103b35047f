/** Decides the HTTPS proxy's configuration, and when its certificates are ordered. */
@NullMarked
package dev.swarm.core.operation.proxy;

import org.jspecify.annotations.NullMarked;
