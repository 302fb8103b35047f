/** Tests of the mappings between JSON and protobuf messages. */
@NullMarked
package dev.swarm.cli.node.engineapi.json;

import org.jspecify.annotations.NullMarked;
