package dev.swarm.cli.json;

import dev.swarm.v1.JobRun;
import dev.swarm.v1.ListRunsResponse;

/** JSON mappings for the runs of scheduled jobs. */
public final class JobJsonMappings {
  public static final ProtobufJsonMapping RUN =
      ProtobufJsonMapping.of(JobRun.getDefaultInstance())
          .always("Number", "number")
          .always("State", "state")
          .field("ScheduledAt", "scheduled_at")
          .field("StartedAt", "started_at")
          .field("EndedAt", "ended_at")
          .field("Times", "times")
          .field("Message", "message")
          .field("Attempts", "attempts")
          .field("Retried", "retried")
          .build();

  public static final ProtobufJsonMapping RUNS =
      ProtobufJsonMapping.of(ListRunsResponse.getDefaultInstance())
          .always("Runs", "runs", RUN)
          .field("NextAt", "next_at")
          .always("Suspended", "suspended")
          .build();

  private JobJsonMappings() {}
}
