@NullMarked
package dev.swarm.worker.report;

import org.jspecify.annotations.NullMarked;
