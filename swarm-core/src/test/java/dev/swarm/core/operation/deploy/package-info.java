/** Tests of stack deploys. */
@NullMarked
package dev.swarm.core.operation.deploy;

import org.jspecify.annotations.NullMarked;
