/** Checks that the remedies that the product prints work. */
@NullMarked
package dev.swarm.cli.remedy;

import org.jspecify.annotations.NullMarked;
