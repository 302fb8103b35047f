/** Routes for nodes, their maintenance and their volumes. */
@NullMarked
package dev.swarm.cli.node.engineapi.routes.node;

import org.jspecify.annotations.NullMarked;
