/**
 * A node's local storage: durable named values, private directories and safe recursive deletion.
 */
@NullMarked
package dev.swarm.worker.disk;

import org.jspecify.annotations.NullMarked;
