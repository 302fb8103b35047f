/** The dispatcher's source of secret values. Not part of the API. */
@NullMarked
package dev.swarm.manager.dispatcher.secret;

import org.jspecify.annotations.NullMarked;
