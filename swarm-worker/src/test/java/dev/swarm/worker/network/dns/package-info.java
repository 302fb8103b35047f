@NullMarked
package dev.swarm.worker.network.dns;

import org.jspecify.annotations.NullMarked;
