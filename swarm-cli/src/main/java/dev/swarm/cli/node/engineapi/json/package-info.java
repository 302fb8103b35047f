/**
 * Two-way mappings ({@link ProtobufJsonMapping}) between the Docker Engine API's JSON and
 * SwarmKit's protobuf messages.
 */
@NullMarked
package dev.swarm.cli.node.engineapi.json;

import org.jspecify.annotations.NullMarked;
