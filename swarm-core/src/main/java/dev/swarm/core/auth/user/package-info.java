/** Stores users, and decides whether a certificate belongs to one. */
@NullMarked
package dev.swarm.core.auth.user;

import org.jspecify.annotations.NullMarked;
