@NullMarked
package dev.swarm.worker.session;

import org.jspecify.annotations.NullMarked;
