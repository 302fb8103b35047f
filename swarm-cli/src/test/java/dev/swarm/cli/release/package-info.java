/** Guards for the two compatibility promises: released interfaces remain, and stored data opens. */
package dev.swarm.cli.release;
