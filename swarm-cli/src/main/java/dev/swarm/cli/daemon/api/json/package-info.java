/** Builds the JSON responses that need facts of the local node. */
@NullMarked
package dev.swarm.cli.daemon.api.json;

import org.jspecify.annotations.NullMarked;
