/** Tests of node certificates and authorization over real TLS connections, in one JVM. */
@NullMarked
package dev.swarm.cli.identity;

import org.jspecify.annotations.NullMarked;
