/** Validates and resolves the listen, advertise and data path addresses of a node. */
@NullMarked
package dev.swarm.worker.lifecycle.address;

import org.jspecify.annotations.NullMarked;
