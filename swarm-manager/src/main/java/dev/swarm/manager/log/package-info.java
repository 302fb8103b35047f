/** Deprecated class names, kept so that programs written against release 414014ca still compile. */
@NullMarked
package dev.swarm.manager.log;

import org.jspecify.annotations.NullMarked;
