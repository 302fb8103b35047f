/**
 * A fake engine, manager and disk for testing one worker in virtual time. The cluster simulator is
 * in swarm-cli.
 */
@NullMarked
package dev.swarm.worker.scripted;

import org.jspecify.annotations.NullMarked;
