/** Tests of text decoding and escaping. */
@NullMarked
package dev.swarm.core.text;

import org.jspecify.annotations.NullMarked;
