/**
 * The daemon's remote network driver and IPAM driver, which the container engine calls to attach
 * containers to overlay networks.
 */
@NullMarked
package dev.swarm.worker.network.plugin;

import org.jspecify.annotations.NullMarked;
