/** End-to-end tests of {@code swarm adopt}, on swarms that real Docker Engines created. */
@NullMarked
package dev.swarm.cli.e2e.adopt;

import org.jspecify.annotations.NullMarked;
