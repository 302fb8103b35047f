/** Requests with which an embedding application's versions declare services. */
@NullMarked
package dev.swarm.core.control.declaration;

import org.jspecify.annotations.NullMarked;
