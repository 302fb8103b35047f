/** Builds the JSON responses that need facts of the local node. */
@NullMarked
package dev.swarm.cli.node.engineapi.json;

import org.jspecify.annotations.NullMarked;
