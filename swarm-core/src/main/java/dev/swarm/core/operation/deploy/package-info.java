/** Plans a stack's deploy, and carries it out step by step. */
@NullMarked
package dev.swarm.core.operation.deploy;

import org.jspecify.annotations.NullMarked;
