@NullMarked
package dev.swarm.core.report.preview;

import org.jspecify.annotations.NullMarked;
