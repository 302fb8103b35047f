package dev.swarm.cli.e2e.failpoint;

import static net.bytebuddy.matcher.ElementMatchers.isConstructor;
import static net.bytebuddy.matcher.ElementMatchers.named;

import com.google.common.collect.MapMaker;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.host.DurableFiles;
import dev.swarm.host.FileTrees;
import dev.swarm.manager.rpc.tls.ManagerChannels;
import dev.swarm.worker.identity.DispatcherChannels;
import dev.swarm.worker.os.ForeignTree;
import io.grpc.netty.NettyChannelBuilder;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.agent.ByteBuddyAgent;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.asm.AsmVisitorWrapper;
import net.bytebuddy.dynamic.loading.ClassReloadingStrategy;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;

/**
 * Instruments the classes through which all of a node's calls and durable writes pass, so that the
 * production code needs no failpoints. Nodes that no {@link Boot} started are not affected. The
 * advice is copied into those classes, and can call only public methods.
 */
public final class Hooks {
  private static final Map<Object, Boot> OWNERS = new MapMaker().weakKeys().makeMap();

  private Hooks() {}

  static void install() {
    ByteBuddyAgent.install();
    AsmVisitorWrapper created = Advice.to(Created.class).on(isConstructor());
    instrument(IdentityHolder.class, created);
    instrument(
        DispatcherChannels.class, created, Advice.to(AgentChannel.class).on(named("builder")));
    instrument(ManagerChannels.class, Advice.to(ManagerChannel.class).on(named("builder")));
    instrument(DurableFiles.class, Advice.to(Published.class).on(named("publish")));
    instrument(ForeignTree.class, Advice.to(Deleting.class).on(named("delete")));
    instrument(FileTrees.class, Advice.to(Deleting.class).on(named("delete")));
    instrument(
        SegmentedRaftLogOutputStream.class,
        Advice.to(SegmentOpened.class).on(isConstructor()),
        Advice.to(Appending.class).on(named("write")));
  }

  private static void instrument(Class<?> type, AsmVisitorWrapper... advice) {
    var _ =
        new ByteBuddy()
            .redefine(type)
            .visit(new AsmVisitorWrapper.Compound(advice))
            .make()
            .load(type.getClassLoader(), ClassReloadingStrategy.fromInstalledAgent());
  }

  public static void created(Object part) {
    Boot.ofThisThread().ifPresent(boot -> OWNERS.put(part, boot));
  }

  public static void segmentOpened(Object segment, File file) {
    Boot.owning(file.toPath()).ifPresent(boot -> OWNERS.put(segment, boot));
  }

  public static void dialing(Object part, HostPort to, NettyChannelBuilder channel) {
    Boot boot = OWNERS.get(part);
    if (boot != null) {
      channel.intercept(new Link(boot, to.toString()));
    }
  }

  public static void published(Path file) {
    Boot.owning(file)
        .ifPresent(boot ->
            boot.reached("wrote " + file.getFileName().toString().replaceAll("-?\\d.*", "")));
  }

  public static void deleting(Path directory) {
    if (Files.exists(directory)) {
      Boot.owning(directory).ifPresent(boot -> boot.reached("deletes " + directory.getFileName()));
    }
  }

  public static void appending(Object segment, LogEntryProto entry) {
    Boot boot = OWNERS.get(segment);
    if (boot != null) {
      boot.appending(entry);
    }
  }

  /** Forgets a finished trial's nodes, which refer to their own parts. */
  static void forget(Boot boot) {
    OWNERS.values().removeIf(boot::equals);
  }

  interface Created {
    @Advice.OnMethodExit
    static void after(@Advice.This Object part) {
      created(part);
    }
  }

  interface AgentChannel {
    @Advice.OnMethodExit
    static void after(
        @Advice.This Object part,
        @Advice.Argument(0) HostPort to,
        @Advice.Return NettyChannelBuilder channel) {
      dialing(part, to, channel);
    }
  }

  interface ManagerChannel {
    @Advice.OnMethodExit
    static void after(
        @Advice.FieldValue("identity") Object part,
        @Advice.Argument(0) HostPort to,
        @Advice.Return NettyChannelBuilder channel) {
      dialing(part, to, channel);
    }
  }

  interface Published {
    @Advice.OnMethodExit
    static void after(@Advice.Argument(1) Path file) {
      published(file);
    }
  }

  interface Deleting {
    @Advice.OnMethodEnter
    static void before(@Advice.Argument(0) Path directory) {
      deleting(directory);
    }
  }

  interface SegmentOpened {
    @Advice.OnMethodExit
    static void after(@Advice.This Object segment, @Advice.Argument(0) File file) {
      segmentOpened(segment, file);
    }
  }

  interface Appending {
    @Advice.OnMethodEnter
    static void before(@Advice.This Object segment, @Advice.Argument(0) LogEntryProto entry) {
      appending(segment, entry);
    }
  }
}
