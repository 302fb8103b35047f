/**
 * The fixtures of the end-to-end tests: hosts simulated with Linux namespaces, the Docker Engines
 * and Swarm daemons on them, and helpers that run commands and check the output.
 */
@NullMarked
package dev.swarm.cli.e2e.lab;

import org.jspecify.annotations.NullMarked;
