/** Tests that need no server. */
@NullMarked
package dev.swarm.cli.node.engineapi.routes.service;

import org.jspecify.annotations.NullMarked;
