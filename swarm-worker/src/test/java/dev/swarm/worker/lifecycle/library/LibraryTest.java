package dev.swarm.worker.lifecycle.library;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class LibraryTest {
  /** Otherwise the error recommends an untested version, and the daemon pays for the trials. */
  @Test
  void testedVersionsAreThoseOfThisBuild() {
    assertTrue(LibraryCheck.NETTY.isTestedVersion(), "update the version in LibraryCheck.NETTY");
    assertTrue(LibraryCheck.GRPC.isTestedVersion(), "update the version in LibraryCheck.GRPC");
  }
}
