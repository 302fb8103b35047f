/** Tests of the entry point, the architecture rules and the docs, and a shared fake daemon. */
@NullMarked
package dev.swarm.cli;

import org.jspecify.annotations.NullMarked;
