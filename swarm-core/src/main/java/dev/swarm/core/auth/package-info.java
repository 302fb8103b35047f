/** Who may do what: the types of roles and grants, with users and permissions below. */
@NullMarked
package dev.swarm.core.auth;

import org.jspecify.annotations.NullMarked;
