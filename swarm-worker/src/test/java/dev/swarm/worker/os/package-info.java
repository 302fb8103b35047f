@NullMarked
package dev.swarm.worker.os;

import org.jspecify.annotations.NullMarked;
