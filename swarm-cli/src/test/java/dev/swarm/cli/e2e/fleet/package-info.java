/**
 * The fleet benchmark, which runs the packaged daemon or Docker Engine as the manager of many
 * simulated agents and measures each step of the load.
 */
@NullMarked
package dev.swarm.cli.e2e.fleet;

import org.jspecify.annotations.NullMarked;
