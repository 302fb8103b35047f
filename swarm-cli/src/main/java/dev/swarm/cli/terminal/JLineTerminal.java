package dev.swarm.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.jline.terminal.Attributes;
import org.jline.terminal.Terminal.SignalHandler;
import org.jline.terminal.impl.ffm.FfmTerminalProvider;
import org.jline.terminal.spi.SystemStream;
import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;

/**
 * The terminal on Linux and macOS. Calls JLine's provider directly, because JLine's builder ignores
 * the terminal if {@code TERM} is {@code dumb} or the output is redirected, and a key must never be
 * echoed.
 */
final class JLineTerminal implements Terminal {
  static final JLineTerminal INSTANCE = new JLineTerminal();

  /** Restores the settings that it was opened with when it is closed, or the JVM shuts down. */
  private org.jline.terminal.@Nullable Terminal opened;

  private JLineTerminal() {}

  /** The launcher sets the property. Asking JLine makes {@code node ls} about 45% slower. */
  @Override
  public boolean showsOutput() {
    return Boolean.getBoolean("swarm.terminal");
  }

  @Override
  public boolean suppliesInput() {
    return isTerminal(SystemStream.Input);
  }

  @Override
  public synchronized Runnable enterRawMode() {
    var terminal = open();
    var _ = terminal.enterRawMode();
    Attributes raw = terminal.getAttributes();
    // The remote terminal has already processed the output.
    raw.setOutputFlag(Attributes.OutputFlag.OPOST, false);
    terminal.setAttributes(raw);
    return this::close;
  }

  @Override
  public synchronized Runnable disableEcho() {
    var _ = open().echo(false);
    return this::close;
  }

  @Override
  public synchronized Size size() {
    if (!isTerminal(screen())) {
      return Size.DEFAULT;
    }
    if (!suppliesInput()) {
      // JLine reports the height only if standard input is a terminal too.
      return new Size(Size.DEFAULT.rows(), columns());
    }
    var size = open().getSize();
    return size.getRows() > 0 && size.getColumns() > 0
        ? new Size(size.getRows(), size.getColumns())
        : Size.DEFAULT;
  }

  @Override
  public int columns() {
    SystemStream screen = screen();
    int columns = isTerminal(screen) ? new FfmTerminalProvider().systemStreamWidth(screen) : 0;
    return columns > 0 ? columns : Size.DEFAULT.columns();
  }

  @Override
  public void onResize(Runnable action) {
    var _ = Signals.register("WINCH", action);
  }

  private org.jline.terminal.Terminal open() {
    if (opened == null) {
      try {
        opened =
            new FfmTerminalProvider()
                .sysTerminal(
                    "swarm",
                    org.jline.terminal.Terminal.TYPE_DUMB,
                    /* ansiPassThrough= */ false,
                    UTF_8,
                    UTF_8,
                    UTF_8,
                    /* nativeSignals= */ false,
                    SignalHandler.SIG_DFL,
                    /* paused= */ true,
                    screen());
      } catch (IOException e) {
        throw new UncheckedIOException("cannot open the terminal", e);
      }
    }
    return opened;
  }

  private synchronized void close() {
    try {
      if (opened != null) {
        opened.close();
        opened = null;
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot restore the terminal's settings", e);
    }
  }

  private static SystemStream screen() {
    return isTerminal(SystemStream.Output) ? SystemStream.Output : SystemStream.Error;
  }

  private static boolean isTerminal(SystemStream stream) {
    return new FfmTerminalProvider().isSystemStream(stream);
  }
}
