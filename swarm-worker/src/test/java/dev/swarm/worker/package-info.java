@NullMarked
package dev.swarm.worker;

import org.jspecify.annotations.NullMarked;
