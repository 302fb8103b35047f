/** Decides in which order a swarm's daemons are upgraded, and when an upgrade must wait or stop. */
@NullMarked
package dev.swarm.core.install.upgrade;

import org.jspecify.annotations.NullMarked;
