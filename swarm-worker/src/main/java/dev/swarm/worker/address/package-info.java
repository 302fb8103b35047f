/** Validates and resolves the listen, advertise and data path addresses of a node. */
@NullMarked
package dev.swarm.worker.address;

import org.jspecify.annotations.NullMarked;
