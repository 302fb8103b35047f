@NullMarked
package dev.swarm.core.orchestration.bootstrap;

import org.jspecify.annotations.NullMarked;
