/** Tests of the warnings about outdated images. */
@NullMarked
package dev.swarm.core.image;

import org.jspecify.annotations.NullMarked;
