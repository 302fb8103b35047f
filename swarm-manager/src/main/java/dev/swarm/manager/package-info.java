/** The swarm manager: connects the core's pure decision logic to threads, disk and network. */
@NullMarked
package dev.swarm.manager;

import org.jspecify.annotations.NullMarked;
