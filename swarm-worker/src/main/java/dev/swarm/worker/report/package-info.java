/** Reports task statuses to the manager in batches, and retries until they are delivered. */
@NullMarked
package dev.swarm.worker.report;

import org.jspecify.annotations.NullMarked;
