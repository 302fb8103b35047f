/** Tests of a complete manager: lifecycle, authorization, recovery and malformed input. */
@NullMarked
package dev.swarm.manager;

import org.jspecify.annotations.NullMarked;
