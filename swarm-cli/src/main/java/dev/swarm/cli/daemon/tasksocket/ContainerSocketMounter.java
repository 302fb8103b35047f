package dev.swarm.cli.daemon.tasksocket;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;

/**
 * Replaces the bind mount of a deleted socket inside a running container. A bind mount refers to an
 * inode, and Linux cannot listen again on the inode of a closed socket. Requires Linux 5.2 and
 * CAP_SYS_ADMIN.
 */
final class ContainerSocketMounter {
  // These two system calls have the same number on every architecture; glibc 2.35 lacks wrappers.
  private static final long SYS_OPEN_TREE = 428;
  private static final long SYS_MOVE_MOUNT = 429;
  private static final long AT_FDCWD = -100;
  private static final long O_CLOEXEC = 0x80000;
  private static final long OPEN_TREE_CLONE = 1;
  private static final long MOVE_MOUNT_F_EMPTY_PATH = 4;
  private static final long CLONE_FS = 0x200;
  private static final long CLONE_NEWNS = 0x20000;
  private static final long MNT_DETACH = 2;
  private static final long MS_PRIVATE = 1 << 18;
  private static final long MS_REMOUNT_BIND_RDONLY = 32 | 4096 | 1;
  private static final int S_IFMT = 0170000;
  private static final int S_IFSOCK = 0140000;

  private static final LibcFunction SYSCALL = new LibcFunction("syscall", 1);
  private static final LibcFunction OPEN = new LibcFunction("open", 2);
  private static final LibcFunction CLOSE = new LibcFunction("close");
  private static final LibcFunction UNSHARE = new LibcFunction("unshare");
  private static final LibcFunction SETNS = new LibcFunction("setns");
  private static final LibcFunction UMOUNT = new LibcFunction("umount2");
  private static final LibcFunction MOUNT = new LibcFunction("mount");

  private ContainerSocketMounter() {}

  /**
   * Mounts {@code socket} at {@code target} in the mount namespace of process {@code pid}, if a
   * deleted socket is mounted there. Any other file is left alone.
   *
   * @param threads must create platform threads
   * @return whether the mount was replaced
   */
  static boolean replaceDeletedSocket(
      long pid, String target, Path socket, boolean readOnly, ThreadFactory threads)
      throws IOException, InterruptedException {
    FutureTask<Boolean> replaced = new FutureTask<>(() -> replace(pid, target, socket, readOnly));
    // The thread stays in the container's namespace, so it must end with this call.
    threads.newThread(replaced).start();
    try {
      return replaced.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException known ? known : new IOException(e.getCause());
    }
  }

  private static boolean replace(long pid, String target, Path socket, boolean readOnly)
      throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      long flags = OPEN_TREE_CLONE | O_CLOEXEC;
      long mount = SYSCALL.call(SYS_OPEN_TREE, AT_FDCWD, string(arena, socket), flags);
      try {
        enter(string(arena, "/proc/" + pid + "/ns/mnt"));
        // From here on, paths and symbolic links resolve inside the container.
        Path mountPoint = Path.of(target).toRealPath();
        if (!isDeletedSocket(mountPoint)) {
          return false;
        }
        long path = string(arena, mountPoint);
        // The kernel refuses to mount over a deleted file.
        UMOUNT.call(path, MNT_DETACH);
        SYSCALL.call(
            SYS_MOVE_MOUNT, mount, string(arena, ""), AT_FDCWD, path, MOVE_MOUNT_F_EMPTY_PATH);
        MOUNT.call(0, path, 0, MS_PRIVATE);
        if (readOnly) {
          MOUNT.call(0, path, 0, MS_REMOUNT_BIND_RDONLY);
        }
        return true;
      } finally {
        CLOSE.call(mount);
      }
    }
  }

  private static void enter(long namespacePath) throws IOException {
    long namespace = OPEN.call(namespacePath, O_CLOEXEC);
    try {
      // A thread can change its mount namespace only if it has its own root and working directory.
      UNSHARE.call(CLONE_FS);
      SETNS.call(namespace, CLONE_NEWNS);
    } finally {
      CLOSE.call(namespace);
    }
  }

  private static boolean isDeletedSocket(Path file) throws IOException {
    Map<String, Object> stat = Files.readAttributes(file, "unix:mode,nlink");
    return stat.get("mode") instanceof Integer mode
        && (mode & S_IFMT) == S_IFSOCK
        && stat.get("nlink") instanceof Integer links
        && links == 0;
  }

  private static long string(Arena arena, Object text) {
    return arena.allocateFrom(text.toString()).address();
  }

  /** A C library function with up to six integer or pointer arguments that sets errno. */
  private static final class LibcFunction {
    private static final int ARGUMENTS = 6;
    private static final MemoryLayout STATE = Linker.Option.captureStateLayout();
    private static final long ERRNO =
        STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));

    private final String name;
    private final MethodHandle handle;

    LibcFunction(String name) {
      this(name, ARGUMENTS);
    }

    @SuppressWarnings("restricted")
    LibcFunction(String name, int firstVariadic) {
      MemoryLayout[] arguments = new MemoryLayout[ARGUMENTS];
      Arrays.fill(arguments, ValueLayout.JAVA_LONG);
      Linker linker = Linker.nativeLinker();
      this.name = name;
      this.handle =
          linker
              .downcallHandle(
                  linker.defaultLookup().findOrThrow(name),
                  FunctionDescriptor.of(ValueLayout.JAVA_INT, arguments),
                  Linker.Option.captureCallState("errno"),
                  Linker.Option.firstVariadicArg(firstVariadic))
              .asSpreader(long[].class, ARGUMENTS);
    }

    long call(long... arguments) throws IOException {
      try (Arena arena = Arena.ofConfined()) {
        MemorySegment state = arena.allocate(STATE);
        int result;
        try {
          result = (int) handle.invokeExact(state, Arrays.copyOf(arguments, ARGUMENTS));
        } catch (Throwable e) {
          throw new IllegalStateException(e);
        }
        if (result < 0) {
          String call = name.equals("syscall") ? "system call " + arguments[0] : name;
          throw new IOException(
              call + " failed with errno " + state.get(ValueLayout.JAVA_INT, ERRNO));
        }
        return result;
      }
    }
  }
}
