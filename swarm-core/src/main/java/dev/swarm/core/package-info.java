/** The annotation that marks the supported Java API. The subpackages hold state and decisions. */
@NullMarked
@PublicApi
package dev.swarm.core;

import org.jspecify.annotations.NullMarked;
