/** Shows what requests would do, and summarizes each stack's state. */
@NullMarked
package dev.swarm.core.report.preview;

import org.jspecify.annotations.NullMarked;
