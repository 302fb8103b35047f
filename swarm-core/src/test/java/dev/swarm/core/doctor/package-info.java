@NullMarked
package dev.swarm.core.doctor;

import org.jspecify.annotations.NullMarked;
