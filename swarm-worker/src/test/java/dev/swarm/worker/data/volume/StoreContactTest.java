package dev.swarm.worker.data.volume;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.sim.VirtualTime;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJobStatus;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class StoreContactTest {
  private static final BackupJob OPEN = BackupJob.newBuilder().setKind(BackupJob.Kind.OPEN).build();
  private static final BackupJob SAVE =
      BackupJob.newBuilder().setKind(BackupJob.Kind.SAVE_VOLUMES).build();
  private static final BackupJobStatus NOTHING_SAVED = BackupJobStatus.getDefaultInstance();

  private final VirtualTime time = new VirtualTime();
  private final StoreContact contact = new StoreContact(time);

  @Test
  void contactServesOnlyTheNextJob() {
    contact.jobSucceeded(OPEN, NOTHING_SAVED);
    assertTrue(contact.takeRecent(SAVE));
    assertFalse(contact.takeRecent(SAVE));
  }

  @Test
  void saveIsAContactOnlyIfItHasUploadedASnapshot() {
    contact.jobSucceeded(SAVE, NOTHING_SAVED);
    assertFalse(contact.takeRecent(SAVE));

    BackupJobStatus.Builder saved = BackupJobStatus.newBuilder();
    saved.addVolumesBuilder().getSnapshotBuilder().setId("id");
    contact.jobSucceeded(SAVE, saved.build());
    assertTrue(contact.takeRecent(SAVE));
  }

  @Test
  void oldContactOrThatOfAnotherOperationDoesNotCount() {
    contact.jobSucceeded(OPEN, NOTHING_SAVED);
    time.pass(Duration.ofSeconds(5));
    assertFalse(contact.takeRecent(SAVE));

    contact.jobSucceeded(OPEN, NOTHING_SAVED);
    assertFalse(contact.takeRecent(SAVE.toBuilder().setOperationId("next").build()));
  }
}
