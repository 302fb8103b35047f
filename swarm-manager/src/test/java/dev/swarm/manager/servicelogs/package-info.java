/** Tests of service log streams, on a manually driven event loop. */
@NullMarked
package dev.swarm.manager.servicelogs;

import org.jspecify.annotations.NullMarked;
