@NullMarked
package dev.swarm.host.exec;

import org.jspecify.annotations.NullMarked;
