/** Tests of keeping and sending task logs. */
@NullMarked
package dev.swarm.worker.agent.logs;

import org.jspecify.annotations.NullMarked;
