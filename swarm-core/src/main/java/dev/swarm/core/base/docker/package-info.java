/**
 * Docker's formats for image references and log stream frames, shared by the client, the API server
 * and the worker.
 */
@NullMarked
package dev.swarm.core.base.docker;

import org.jspecify.annotations.NullMarked;
