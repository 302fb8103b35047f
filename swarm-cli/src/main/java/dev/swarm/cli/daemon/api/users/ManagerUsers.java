package dev.swarm.cli.daemon.api.users;

import dev.swarm.manager.rpc.tls.UserAuthenticator;
import java.net.InetAddress;

/**
 * The users of the manager that runs on this node. A restarted manager has another authenticator.
 *
 * @param address where the manager listens for nodes, and therefore also for users
 */
public record ManagerUsers(UserAuthenticator authenticator, InetAddress address) {}
