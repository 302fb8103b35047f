@NullMarked
package dev.swarm.cli.node.options;

import org.jspecify.annotations.NullMarked;
