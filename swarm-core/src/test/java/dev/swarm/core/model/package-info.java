/** Tests of the model objects. */
@NullMarked
package dev.swarm.core.model;

import org.jspecify.annotations.NullMarked;
