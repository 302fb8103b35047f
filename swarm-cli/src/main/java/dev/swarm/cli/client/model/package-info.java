/** The daemon's responses as typed records, for commands and formatters. */
@NullMarked
package dev.swarm.cli.client.model;

import org.jspecify.annotations.NullMarked;
