/**
 * Backward compatibility tests: released interfaces keep working, and stored data stays readable.
 */
package dev.swarm.cli.release;
