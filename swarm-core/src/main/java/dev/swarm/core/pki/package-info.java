/** Certificates, CSRs, join tokens and node identities. Performs no I/O. */
@NullMarked
package dev.swarm.core.pki;

import org.jspecify.annotations.NullMarked;
