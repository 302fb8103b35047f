@NullMarked
package dev.swarm.cli.daemon.api.routes.stack;

import org.jspecify.annotations.NullMarked;
