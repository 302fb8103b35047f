/** Commands that create, join, leave and configure a swarm, and manage its tokens and keys. */
@NullMarked
package dev.swarm.cli.client.command.cluster;

import org.jspecify.annotations.NullMarked;
