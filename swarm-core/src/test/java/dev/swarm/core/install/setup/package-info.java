@NullMarked
package dev.swarm.core.install.setup;

import org.jspecify.annotations.NullMarked;
