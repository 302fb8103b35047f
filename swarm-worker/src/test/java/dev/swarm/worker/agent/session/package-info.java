@NullMarked
package dev.swarm.worker.agent.session;

import org.jspecify.annotations.NullMarked;
