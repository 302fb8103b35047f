package dev.swarm.manager.raft;

import com.google.common.collect.ForwardingMap;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes vote requests to Ratis, which decides and stores every vote. Raft requires an answer
 * regardless of the recipient's voter list, which may be outdated. Ratis instead rejects a
 * candidate that the list lacks, and all candidates while the list lacks the recipient. This class
 * lifts both restrictions for a candidate whose log is recent enough. Ratis has no setting for
 * that.
 */
final class RatisVotes {
  private static final Logger LOG = LoggerFactory.getLogger(RatisVotes.class);

  /** Only the thread that handles the request sees the candidate, so no quorum ever counts it. */
  private static final ThreadLocal<@Nullable RaftPeer> CANDIDATE = new ThreadLocal<>();

  private final RaftServer.Division division;
  private final RaftMembershipAdmin members;

  RatisVotes(RaftServer.Division division, RaftMembershipAdmin members) {
    this.division = division;
    this.members = members;
  }

  RequestVoteReplyProto answer(RequestVoteRequestProto request) throws IOException {
    if (members.isCopying()) {
      // This node may have acknowledged entries as a former voter, and no longer has them.
      throw new IOException("this manager cannot vote until it has copied the Raft log");
    }
    RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
    int comparison =
        TermIndex.valueOf(request.getCandidateLastEntry()).compareTo(members.lastEntry());
    try {
      if (comparison >= 0 || isListed(division.getId())) {
        becomeFollower();
      }
      if (comparison > 0 && !isListed(candidate) && !division.getInfo().isLeader()) {
        recognize(candidate);
      }
    } catch (ReflectiveOperationException | InaccessibleObjectException e) {
      LOG.warn(
          "an election can fail after a change of the managers: use the version of Ratis that Swarm"
              + " depends on",
          e);
    }
    try {
      return division.getRaftServer().requestVote(request);
    } finally {
      CANDIDATE.remove();
    }
  }

  private boolean isListed(RaftPeerId id) {
    return division.getRaftConf().getCurrentPeers().stream()
        .anyMatch(peer -> peer.getId().equals(id));
  }

  /** A replica that starts while it is being added or removed would wait for a leader. */
  private void becomeFollower() throws ReflectiveOperationException {
    synchronized (division) {
      if (division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING) {
        Method start = division.getClass().getDeclaredMethod("startAsPeer", RaftPeerRole.class);
        start.setAccessible(true);
        start.invoke(division, RaftPeerRole.FOLLOWER);
      }
    }
  }

  private void recognize(RaftPeerId candidate) throws ReflectiveOperationException {
    RaftConfiguration configuration = division.getRaftConf();
    Object current = RatisTimers.field(configuration, "conf").get(configuration);
    Field field = RatisTimers.field(current, "peers");
    @SuppressWarnings("unchecked")
    var voters = (Map<RaftPeerId, RaftPeer>) field.get(current);
    if (!(voters instanceof VotersAndCandidate)) {
      field.set(current, new VotersAndCandidate(voters));
    }
    CANDIDATE.set(RaftPeer.newBuilder().setId(candidate).build());
  }

  /** A voter list in which a lookup also finds the calling thread's candidate. */
  private static final class VotersAndCandidate extends ForwardingMap<RaftPeerId, RaftPeer> {
    private final Map<RaftPeerId, RaftPeer> voters;

    VotersAndCandidate(Map<RaftPeerId, RaftPeer> voters) {
      this.voters = voters;
    }

    @Override
    protected Map<RaftPeerId, RaftPeer> delegate() {
      return voters;
    }

    @Override
    public @Nullable RaftPeer get(@Nullable Object id) {
      RaftPeer candidate = CANDIDATE.get();
      return candidate != null && candidate.getId().equals(id) ? candidate : voters.get(id);
    }

    @Override
    public boolean containsKey(@Nullable Object id) {
      return get(id) != null;
    }
  }
}
