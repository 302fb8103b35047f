/** The web dashboard's server: static files, authentication and a restricted Engine API proxy. */
@NullMarked
package dev.swarm.cli.daemon.dashboard;

import org.jspecify.annotations.NullMarked;
