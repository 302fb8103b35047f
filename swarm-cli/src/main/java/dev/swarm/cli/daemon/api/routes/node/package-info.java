/** Routes for nodes, their maintenance and their volumes. */
@NullMarked
package dev.swarm.cli.daemon.api.routes.node;

import org.jspecify.annotations.NullMarked;
