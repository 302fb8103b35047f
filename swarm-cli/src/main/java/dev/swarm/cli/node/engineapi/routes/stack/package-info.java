/** Routes for deploys, revisions, secrets and configs. */
@NullMarked
package dev.swarm.cli.node.engineapi.routes.stack;

import org.jspecify.annotations.NullMarked;
