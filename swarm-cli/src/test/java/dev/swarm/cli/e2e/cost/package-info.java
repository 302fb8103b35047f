/** The benchmark that measures every command's CPU time in swarms of several sizes. */
@NullMarked
package dev.swarm.cli.e2e.cost;

import org.jspecify.annotations.NullMarked;
