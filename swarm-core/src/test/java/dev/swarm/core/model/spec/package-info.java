/** Tests of parsed service specs. */
@NullMarked
package dev.swarm.core.model.spec;

import org.jspecify.annotations.NullMarked;
