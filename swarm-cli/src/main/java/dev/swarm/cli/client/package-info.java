/**
 * The command-line client, which sends requests to a daemon and prints the responses. To start
 * quickly, its class path omits {@code dev.swarm.cli.daemon} and the manager and worker modules.
 */
@NullMarked
package dev.swarm.cli.client;

import org.jspecify.annotations.NullMarked;
