/** Deprecated adapters for programs written against release 414014ca. */
@NullMarked
package dev.swarm.manager.log;

import org.jspecify.annotations.NullMarked;
