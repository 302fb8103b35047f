/** Tests of text decoding and escaping. */
@NullMarked
package dev.swarm.core.base.text;

import org.jspecify.annotations.NullMarked;
