/**
 * Docker Engine's gossip protocol (NetworkDB on top of memberlist, which implements SWIM) as a pure
 * state machine. Nodes use it to exchange the endpoints of overlay networks. The sockets are in the
 * worker.
 */
@NullMarked
package dev.swarm.core.network.gossip;

import org.jspecify.annotations.NullMarked;
