/** Users, their roles, and what each role may read and change. */
@NullMarked
package dev.swarm.core.access;

import org.jspecify.annotations.NullMarked;
