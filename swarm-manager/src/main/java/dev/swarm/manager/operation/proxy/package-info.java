/** Orders the HTTPS proxy's certificates, and keeps its service current. */
@NullMarked
package dev.swarm.manager.operation.proxy;

import org.jspecify.annotations.NullMarked;
