/** Exponential backoff for retries. */
@NullMarked
package dev.swarm.core.retry;

import org.jspecify.annotations.NullMarked;
