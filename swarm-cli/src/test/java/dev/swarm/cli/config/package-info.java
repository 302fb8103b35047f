/** Tests of the daemon's configuration. */
@NullMarked
package dev.swarm.cli.config;

import org.jspecify.annotations.NullMarked;
