/** Parses YAML for Compose files and the daemon configuration. */
@NullMarked
package dev.swarm.host.yaml;

import org.jspecify.annotations.NullMarked;
