@NullMarked
package dev.swarm.cli.node.command;

import org.jspecify.annotations.NullMarked;
