/** Routes for services, their updates and their runs. */
@NullMarked
package dev.swarm.cli.node.engineapi.routes.service;

import org.jspecify.annotations.NullMarked;
