package dev.swarm.cli.terminal;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Controls the console of Windows through {@code kernel32}. Every command calls {@link
 * #showsOutput}, and with JLine 4.7, {@code node ls} took 1.2 s instead of 0.9 s under Wine. The
 * limit for a replacement is 15% more.
 */
@SuppressWarnings("restricted") // the launcher enables native access
final class WindowsConsole implements Terminal {
  private static final int STD_INPUT_HANDLE = -10;
  private static final int STD_OUTPUT_HANDLE = -11;
  private static final int STD_ERROR_HANDLE = -12;

  private static final int ENABLE_PROCESSED_INPUT = 0x1;
  private static final int ENABLE_LINE_INPUT = 0x2;
  private static final int ENABLE_ECHO_INPUT = 0x4;
  private static final int ENABLE_VIRTUAL_TERMINAL_INPUT = 0x200;
  private static final int ENABLE_VIRTUAL_TERMINAL_PROCESSING = 0x4;
  private static final int CP_UTF8 = 65_001;

  /** {@code CONSOLE_SCREEN_BUFFER_INFO} has 11 shorts. The window's edges start at the sixth. */
  private static final int BUFFER_INFO_SHORTS = 11;

  private static final int WINDOW_LEFT = 5;
  private static final int WINDOW_TOP = 6;
  private static final int WINDOW_RIGHT = 7;
  private static final int WINDOW_BOTTOM = 8;

  private static final Duration RESIZE_POLL_INTERVAL = Duration.ofMillis(250);

  private final SymbolLookup kernel32 = SymbolLookup.libraryLookup("kernel32", Arena.global());

  /** A console interprets colors and cursor movements only on request, which this also makes. */
  @Override
  public boolean showsOutput() {
    return changeMode(STD_OUTPUT_HANDLE, ENABLE_VIRTUAL_TERMINAL_PROCESSING, 0);
  }

  @Override
  public boolean suppliesInput() {
    return mode(STD_INPUT_HANDLE).isPresent();
  }

  @Override
  public Runnable enterRawMode() throws IOException {
    Runnable restore =
        changeInput(
            "switch the terminal to raw mode",
            ENABLE_VIRTUAL_TERMINAL_INPUT,
            ENABLE_PROCESSED_INPUT | ENABLE_LINE_INPUT | ENABLE_ECHO_INPUT);
    // Programs in containers read and write UTF-8.
    setCodePages(CP_UTF8, CP_UTF8);
    return restore;
  }

  @Override
  public Runnable disableEcho() throws IOException {
    return changeInput("turn off the terminal's echo", 0, ENABLE_ECHO_INPUT);
  }

  private Runnable changeInput(String operation, int set, int clear) throws IOException {
    int mode = mode(STD_INPUT_HANDLE).orElseThrow(() -> new IOException("cannot " + operation));
    int inputPage = call("GetConsoleCP");
    int outputPage = call("GetConsoleOutputCP");
    Runnable restore =
        () -> {
          var _ = call("SetConsoleMode", handle(STD_INPUT_HANDLE), mode);
          setCodePages(inputPage, outputPage);
        };
    Runtime.getRuntime().addShutdownHook(new Thread(restore));
    if (!changeMode(STD_INPUT_HANDLE, set, clear)) {
      throw new IOException("cannot " + operation);
    }
    return restore;
  }

  private void setCodePages(int input, int output) {
    var _ = call("SetConsoleCP", input);
    var _ = call("SetConsoleOutputCP", output);
  }

  @Override
  public Size size() {
    return size(STD_OUTPUT_HANDLE).or(() -> size(STD_ERROR_HANDLE)).orElse(Size.DEFAULT);
  }

  private Optional<Size> size(int stream) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(JAVA_SHORT, BUFFER_INFO_SHORTS);
      if (call("GetConsoleScreenBufferInfo", handle(stream), buffer) == 0) {
        return Optional.empty();
      }
      short[] info = buffer.toArray(JAVA_SHORT);
      return Optional.of(
          new Size(
              info[WINDOW_BOTTOM] - info[WINDOW_TOP] + 1,
              info[WINDOW_RIGHT] - info[WINDOW_LEFT] + 1));
    }
  }

  /** Windows has no signal for this, and reading its events would take the user's keys. */
  @Override
  public void onResize(Runnable action) {
    Thread.ofPlatform().daemon().name("console-size").start(() -> pollSize(action));
  }

  private void pollSize(Runnable action) {
    try {
      Size last = size();
      while (true) {
        Thread.sleep(RESIZE_POLL_INTERVAL);
        Size now = size();
        if (!now.equals(last)) {
          last = now;
          action.run();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean changeMode(int stream, int set, int clear) {
    OptionalInt mode = mode(stream);
    return mode.isPresent()
        && call("SetConsoleMode", handle(stream), (mode.getAsInt() | set) & ~clear) != 0;
  }

  /** Returns empty if the stream is a file or a pipe. */
  private OptionalInt mode(int stream) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment mode = arena.allocate(JAVA_INT);
      return call("GetConsoleMode", handle(stream), mode) == 0
          ? OptionalInt.empty()
          : OptionalInt.of(mode.get(JAVA_INT, 0));
    }
  }

  private MemorySegment handle(int stream) {
    return (MemorySegment) invoke("GetStdHandle", ADDRESS, stream);
  }

  private int call(String function, Object... arguments) {
    return (int) invoke(function, JAVA_INT, arguments);
  }

  /** Calls a function whose arguments are pointers and 32-bit integers. */
  private Object invoke(String function, MemoryLayout result, Object... arguments) {
    MemoryLayout[] layouts =
        Stream.of(arguments)
            .map(argument -> argument instanceof MemorySegment ? ADDRESS : JAVA_INT)
            .toArray(MemoryLayout[]::new);
    try {
      return Linker.nativeLinker()
          .downcallHandle(kernel32.findOrThrow(function), FunctionDescriptor.of(result, layouts))
          .invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call " + function + " of Windows", e);
    }
  }
}
