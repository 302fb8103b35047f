/** Diagnoses failures of the libraries that a node uses, such as gRPC. */
@NullMarked
package dev.swarm.worker.library;

import org.jspecify.annotations.NullMarked;
