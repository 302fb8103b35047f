/**
 * Command-line support that the client and the daemon share: flag definitions, help pages, exit
 * codes and sleeping.
 */
@NullMarked
package dev.swarm.cli.terminal;

import org.jspecify.annotations.NullMarked;
