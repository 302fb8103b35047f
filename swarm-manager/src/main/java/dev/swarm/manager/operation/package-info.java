/** Operations that involve the nodes: backups, exec, images, logs, the proxy and volumes. */
@NullMarked
package dev.swarm.manager.operation;

import org.jspecify.annotations.NullMarked;
