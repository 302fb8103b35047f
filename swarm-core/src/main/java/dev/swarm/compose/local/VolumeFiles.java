package dev.swarm.compose.local;

import static dev.swarm.compose.local.LocalFiles.ABSENT;
import static dev.swarm.compose.local.LocalFiles.differs;

import dev.swarm.host.tar.Entry;
import dev.swarm.v1.FileState;
import dev.swarm.v1.FileSurvey;
import dev.swarm.v1.FileSync;
import dev.swarm.v1.FileSyncResult;
import dev.swarm.v1.SentFiles;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The files that a volume has now, and the versions that clients last sent to it. */
public final class VolumeFiles {
  private final LocalFiles local;
  private final Map<String, SentFiles.File> sent;
  private final SortedSet<String> paths = new TreeSet<>(Entry::compare);
  private final Map<String, FileState> actual = new HashMap<>();
  private final List<String> others;

  /**
   * Asks the volume's node for the state of each path that exists locally or in the record.
   *
   * @param forced the paths whose content the node must compare, however long that takes
   */
  public VolumeFiles(VolumeSync volume, LocalFiles local, SentFiles record, List<String> forced)
      throws IOException {
    this.local = local;
    sent = byPath(record.getFilesList());
    Map<String, SentFiles.File> pending = byPath(record.getPendingList());
    Stream.of(local.paths(), sent.keySet(), pending.keySet())
        .flatMap(Collection::stream)
        .filter(local::covers)
        .forEach(paths::add);
    FileSurvey.Builder survey = FileSurvey.newBuilder();
    for (String path : paths) {
      FileState before = sent(path).getState();
      FileSurvey.Query.Builder query =
          survey.addQueriesBuilder().setPath(VolumePaths.encode(path)).setExpected(before);
      Stream.of(local.state(path), pending.getOrDefault(path, sent(path)).getState())
          .filter(state -> !state.getContent().isEmpty())
          .filter(state -> differs(before, state) || VolumePaths.isIn(path, forced))
          .forEach(state -> query.addSizes(state.getSize()));
      if (VolumePaths.isIn(path, forced)) {
        query.addSizes(before.getSize());
      }
    }
    FileSyncResult result = volume.send(FileSync.newBuilder().setSurvey(survey));
    int index = 0;
    for (String path : paths) {
      actual.put(path, result.getStates(index++));
    }
    others =
        result.getOthersList().stream().map(VolumePaths::decode).filter(local::covers).toList();
    pending.forEach((path, file) -> {
      if (local.covers(path) && !differs(file.getState(), state(path))) {
        sent.put(path, file);
      }
    });
    sent.values().removeIf(file -> file.getState().equals(ABSENT));
  }

  static Map<String, SentFiles.File> byPath(List<SentFiles.File> files) {
    Map<String, SentFiles.File> byPath = new HashMap<>();
    files.forEach(file -> byPath.put(VolumePaths.decode(file.getPath()), file));
    return byPath;
  }

  /** Returns the local and the recorded paths, each directory before its content. */
  SortedSet<String> paths() {
    return paths;
  }

  FileState state(String path) {
    return actual.getOrDefault(path, ABSENT);
  }

  /**
   * Returns the versions that were last sent, by path. They include the files that an interrupted
   * deploy has delivered.
   */
  public Map<String, SentFiles.File> sent() {
    return sent;
  }

  public SentFiles.File sent(String path) {
    return sent.getOrDefault(path, SentFiles.File.getDefaultInstance());
  }

  /** Whether the volume has a version of the path that no client is known to have sent. */
  boolean isWritten(String path) {
    return !state(path).equals(ABSENT) && differs(sent(path).getState(), state(path));
  }

  /** Returns the volume's paths that are neither local nor recorded. */
  List<String> others() {
    return others;
  }

  /** Whether the volume has no file. */
  public boolean isEmpty() {
    return others.isEmpty() && actual.values().stream().allMatch(ABSENT::equals);
  }

  /** Returns the paths at which the volume and the source differ. */
  public List<String> differences() {
    return Stream.concat(
            paths.stream().filter(path -> differs(state(path), local.state(path))), others.stream())
        .toList();
  }
}
