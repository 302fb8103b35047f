/** Tests of alerts. */
@NullMarked
package dev.swarm.core.alert;

import org.jspecify.annotations.NullMarked;
