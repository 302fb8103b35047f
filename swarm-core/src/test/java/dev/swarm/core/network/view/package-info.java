@NullMarked
package dev.swarm.core.network.view;

import org.jspecify.annotations.NullMarked;
