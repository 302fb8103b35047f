/**
 * The command-line client, which sends requests to a daemon and prints the responses. To start
 * quickly, it has no daemon code on its class path.
 */
@NullMarked
package dev.swarm.cli.client;

import org.jspecify.annotations.NullMarked;
