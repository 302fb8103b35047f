/** Wrappers of an engine, and the capabilities that only Swarm's own engines have. */
@NullMarked
package dev.swarm.worker.engine.support;

import org.jspecify.annotations.NullMarked;
