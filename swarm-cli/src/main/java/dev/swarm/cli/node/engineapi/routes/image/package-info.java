/** Routes for images and registries. */
@NullMarked
package dev.swarm.cli.node.engineapi.routes.image;

import org.jspecify.annotations.NullMarked;
