/** Utilities for decoding, escaping and spell-checking text from users and remote nodes. */
@NullMarked
package dev.swarm.core.base.text;

import org.jspecify.annotations.NullMarked;
