/** Keeps a checkout's files and a project's volumes in step. */
@NullMarked
package dev.swarm.compose.sync;

import org.jspecify.annotations.NullMarked;
