/** Converts between protobuf messages and the Engine API's JSON, for the daemon and the client. */
@NullMarked
package dev.swarm.cli.json;

import org.jspecify.annotations.NullMarked;
