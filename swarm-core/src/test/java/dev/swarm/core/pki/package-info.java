/** Tests of certificates, keys and tokens. */
@NullMarked
package dev.swarm.core.pki;

import org.jspecify.annotations.NullMarked;
