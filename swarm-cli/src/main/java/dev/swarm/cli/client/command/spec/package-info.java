/**
 * Converts command-line flags to Engine API JSON: new specs and edits of existing service specs.
 */
@NullMarked
package dev.swarm.cli.client.command.spec;

import org.jspecify.annotations.NullMarked;
