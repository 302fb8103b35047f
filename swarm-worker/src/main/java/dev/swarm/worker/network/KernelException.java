package dev.swarm.worker.network;

import java.io.IOException;

/**
 * Reading or changing the kernel's network configuration failed. If a command failed, the message
 * names the command and its error.
 */
public final class KernelException extends IOException {
  private static final long serialVersionUID = 1;

  public KernelException(String message) {
    super(message);
  }
}
