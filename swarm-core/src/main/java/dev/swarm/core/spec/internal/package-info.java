/** The comparison of specs that revisions, declarations and the Java client share. */
@NullMarked
package dev.swarm.core.spec.internal;

import org.jspecify.annotations.NullMarked;
