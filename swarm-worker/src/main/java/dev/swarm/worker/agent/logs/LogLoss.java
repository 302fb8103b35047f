package dev.swarm.worker.agent.logs;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Why a node lacks some lines of a service. The names are stored in file names. */
enum LogLoss {
  EVICTED("the node deleted lines up to %s to stay within its space for the logs of old tasks"),
  ROTATED("lines up to %s may have exceeded their task's log limit"),
  REMOVED("the container of a task that ran until %s was removed before its log was saved"),
  NOT_SAVED("the node could not save the log of a task that ran until %s; see its daemon's log");

  private final String text;

  LogLoss(String text) {
    this.text = text;
  }

  String describe(Instant until) {
    return text.formatted(until.truncatedTo(ChronoUnit.SECONDS));
  }
}
