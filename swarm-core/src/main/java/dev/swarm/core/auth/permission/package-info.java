/** What viewers and deployers may request, change and see. Administrators pass no rule here. */
@NullMarked
package dev.swarm.core.auth.permission;

import org.jspecify.annotations.NullMarked;
