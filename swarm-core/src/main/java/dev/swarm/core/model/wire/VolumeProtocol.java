package dev.swarm.core.model.wire;

import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.FileSystemRequest;
import dev.swarm.v1.FileSystemResponse;
import dev.swarm.v1.HandOverVolumeRequest;
import dev.swarm.v1.HeldNames;
import dev.swarm.v1.HostPathsRequest;
import dev.swarm.v1.HostPathsResponse;
import dev.swarm.v1.ListVolumesRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumeAnswer;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeInvitation;
import dev.swarm.v1.VolumeReference;
import java.util.Optional;
import java.util.regex.Pattern;

/** The limits and rules of {@code volumes.proto}, shared by clients, the leader and agents. */
public final class VolumeProtocol {
  /** The agent reports each copy's name, driver, use and size, and whether it is shared. */
  public static final AgentMethod<ListVolumesRequest, ListVolumesResponse> LIST =
      new AgentMethod<>("volume-list", ListVolumesRequest.parser(), ListVolumesResponse.parser());

  public static final AgentMethod<HostPathsRequest, HostPathsResponse> HOST_PATHS =
      new AgentMethod<>("host-paths", HostPathsRequest.parser(), HostPathsResponse.parser());

  /** The most paths in one {@link #HOST_PATHS} request. */
  public static final int HOST_PATHS_MAX = 128;

  public static final AgentMethod<FileSystemRequest, FileSystemResponse> FILE_SYSTEM =
      new AgentMethod<>("file-system", FileSystemRequest.parser(), FileSystemResponse.parser());

  public static final AgentMethod<VolumeReference, VolumeAnswer> REMOVE =
      new AgentMethod<>("volume-remove", VolumeReference.parser(), VolumeAnswer.parser());

  public static final AgentMethod<HandOverVolumeRequest, VolumeAnswer> HAND_OVER =
      new AgentMethod<>("volume-hand-over", HandOverVolumeRequest.parser(), VolumeAnswer.parser());

  public static final AgentMethod<HeldNames, VolumeAnswer> HOLD_NAMES =
      new AgentMethod<>("hold-names", HeldNames.parser(), VolumeAnswer.parser());

  public static final AgentMethod<VolumeInvitation, VolumeAnswer> INVITE =
      new AgentMethod<>("volume-transfer", VolumeInvitation.parser(), VolumeAnswer.parser());

  public static final AgentMethod<BackupJob, BackupJobStatus> BACKUP =
      new AgentMethod<>("backup-job", BackupJob.parser(), BackupJobStatus.parser());

  /** The most unacknowledged frames in each direction, until an ack raises the limit. */
  public static final int WINDOW = 16;

  public static final int FRAMES_PER_ACK = 4;

  /** The most bytes in one data frame. */
  public static final int CHUNK_BYTES_MAX = 128 << 10;

  /** The limit that this release's acks announce. */
  public static final int WINDOW_MAX = TransferWindow.BYTES_MAX / CHUNK_BYTES_MAX;

  /** The most bytes of a {@code FileSync}, without the files' content. */
  public static final int SYNC_BYTES_MAX = 32 << 20;

  public static final VolumeFrame ACK =
      VolumeFrame.newBuilder().setAck(true).setWindow(WINDOW_MAX).build();
  public static final VolumeFrame END = VolumeFrame.newBuilder().setEnd(true).build();
  public static final VolumeFrame DONE = VolumeFrame.newBuilder().setDone(true).build();
  public static final VolumeFrame INSTALL = VolumeFrame.newBuilder().setInstall(true).build();

  /** Docker's rule for the local driver, which uses the name as a file name. */
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{1,254}");

  private VolumeProtocol() {}

  /** Returns why a volume name is invalid, if it is. */
  public static Optional<String> nameProblem(String name) {
    return NAME.matcher(name).matches()
        ? Optional.empty()
        : Optional.of(
            "a volume name must have 2 to 255 letters, digits, '_', '.' or '-', and start with a"
                + " letter or digit");
  }
}
