/** Stores users, and decides whether a certificate belongs to one. */
@NullMarked
package dev.swarm.core.user;

import org.jspecify.annotations.NullMarked;
