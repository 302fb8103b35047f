@NullMarked
package dev.swarm.manager.operation.backup;

import org.jspecify.annotations.NullMarked;
