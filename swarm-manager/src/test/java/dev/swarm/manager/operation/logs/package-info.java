/** Tests of service log streams, on a manually driven event loop. */
@NullMarked
package dev.swarm.manager.operation.logs;

import org.jspecify.annotations.NullMarked;
