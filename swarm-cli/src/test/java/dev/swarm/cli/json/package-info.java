/** Tests of the mappings between JSON and protobuf messages. */
@NullMarked
package dev.swarm.cli.json;

import org.jspecify.annotations.NullMarked;
