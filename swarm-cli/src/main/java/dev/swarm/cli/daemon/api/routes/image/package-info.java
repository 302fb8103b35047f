/** Routes for images and registries. */
@NullMarked
package dev.swarm.cli.daemon.api.routes.image;

import org.jspecify.annotations.NullMarked;
