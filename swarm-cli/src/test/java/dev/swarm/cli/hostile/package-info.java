/** Tests of a manager's port against malicious, unauthenticated clients. */
@NullMarked
package dev.swarm.cli.hostile;

import org.jspecify.annotations.NullMarked;
