/** Tests of the warnings about outdated images. */
@NullMarked
package dev.swarm.core.operation.image;

import org.jspecify.annotations.NullMarked;
