/** Tests of external commands. */
package dev.swarm.host.exec;
