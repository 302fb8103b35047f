/** Tests of alert delivery. */
@NullMarked
package dev.swarm.manager.alert;

import org.jspecify.annotations.NullMarked;
