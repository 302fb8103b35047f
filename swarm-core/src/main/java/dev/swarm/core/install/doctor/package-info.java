/** The rules that decide whether a host can be a node, with a remedy for each problem. */
@NullMarked
package dev.swarm.core.install.doctor;

import org.jspecify.annotations.NullMarked;
