/** End-to-end tests of the libraries: the example project, and clusters with embedded nodes. */
@NullMarked
package dev.swarm.cli.e2e.embedding;

import org.jspecify.annotations.NullMarked;
