/** Tests of the manager's control loop. */
@org.jspecify.annotations.NullMarked
package dev.swarm.manager.loop;
