/** Tests of parsed service specs. */
@NullMarked
package dev.swarm.core.spec;

import org.jspecify.annotations.NullMarked;
