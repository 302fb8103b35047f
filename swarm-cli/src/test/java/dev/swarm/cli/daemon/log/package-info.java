/** Tests of the daemon log's format and rate limits. */
@NullMarked
package dev.swarm.cli.daemon.log;

import org.jspecify.annotations.NullMarked;
