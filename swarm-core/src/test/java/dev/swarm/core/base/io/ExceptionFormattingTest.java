package dev.swarm.core.base.io;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class ExceptionFormattingTest {
  @Test
  void wrappedExceptionYieldsCauseMessageWithoutClassName() {
    assertEquals("disk full", Reason.of(new IOException("disk full")));
    assertEquals("disk full", Reason.of(new CompletionException(new IOException("disk full"))));
    // This wrapper's message begins with its cause's class name.
    assertEquals("disk full", Reason.of(new IOException(new IOException("disk full"))));
    assertEquals(
        "cannot write: disk full",
        Reason.of(new IOException("cannot write: java.io.IOException: disk full")));
  }

  @Test
  void exceptionWithoutUsefulMessageIsDescribedByItsType() {
    assertEquals("closed channel", Reason.of(new ClosedChannelException()));
    assertEquals("timeout", Reason.of(new CompletionException(new TimeoutException())));
    assertEquals("no such file: /etc/x", Reason.of(new NoSuchFileException("/etc/x")));
    assertEquals("stack overflow", Reason.of(new StackOverflowError()));
    assertEquals("failure", Reason.of(new RuntimeException("") {}));
  }
}
