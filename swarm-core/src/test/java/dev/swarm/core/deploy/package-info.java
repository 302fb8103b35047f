/** Tests of stack deploys. */
@NullMarked
package dev.swarm.core.deploy;

import org.jspecify.annotations.NullMarked;
