/** Handles requests for the versions of secrets and configs, and for the revisions of stacks. */
@NullMarked
package dev.swarm.core.control.revision;

import org.jspecify.annotations.NullMarked;
