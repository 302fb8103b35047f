@NullMarked
package dev.swarm.cli.daemon.options;

import org.jspecify.annotations.NullMarked;
