package dev.swarm.worker.engine.support;

import java.util.Collection;

/**
 * Keeps volumes in use, so that the engine's prune does not delete them. Methods block, and are
 * thread-safe.
 */
public interface VolumeHolder {
  /** Continues to hold the volumes of the daemon's previous run. */
  void resume();

  /** Holds exactly these volumes, each from the moment that it exists. */
  void hold(Collection<String> volumes);

  /** Releases a volume for {@code removal}, and holds the volume again if that fails. */
  void remove(String volume, Runnable removal);
}
