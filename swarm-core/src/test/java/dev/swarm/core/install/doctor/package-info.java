@NullMarked
package dev.swarm.core.install.doctor;

import org.jspecify.annotations.NullMarked;
