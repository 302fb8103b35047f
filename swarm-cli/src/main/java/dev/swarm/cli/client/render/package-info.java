/** Formats the client's output: tables, Go templates, units and inspect pages. Performs no I/O. */
@NullMarked
package dev.swarm.cli.client.render;

import org.jspecify.annotations.NullMarked;
