/**
 * Defines the daemon's options and merges them from files, the environment and the command line.
 * The client also uses the definitions, for help, completion and man pages.
 */
@NullMarked
package dev.swarm.cli.config;

import org.jspecify.annotations.NullMarked;
