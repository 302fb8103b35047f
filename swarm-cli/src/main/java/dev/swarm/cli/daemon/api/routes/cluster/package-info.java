/** Routes for the swarm as a whole: membership, users, backups and adoption. */
@NullMarked
package dev.swarm.cli.daemon.api.routes.cluster;

import org.jspecify.annotations.NullMarked;
