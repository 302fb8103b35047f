/** The {@code swarm service} commands, including the wait for a service to converge. */
@NullMarked
package dev.swarm.cli.client.command.service;

import org.jspecify.annotations.NullMarked;
