/** Routes for services, their updates and their runs. */
@NullMarked
package dev.swarm.cli.daemon.api.routes.service;

import org.jspecify.annotations.NullMarked;
