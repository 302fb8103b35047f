/** Tests that need no server. */
@NullMarked
package dev.swarm.cli.node.engineapi.routes.monitoring;

import org.jspecify.annotations.NullMarked;
