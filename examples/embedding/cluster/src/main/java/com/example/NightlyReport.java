package com.example;

import static dev.swarm.node.client.Specs.generic;

import dev.swarm.node.client.JobSchedule;
import dev.swarm.node.client.ServiceBuilder;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import java.time.Duration;
import java.time.ZoneId;

/** Every node has this engine, and one of them writes each night's report. */
public class NightlyReport extends SimpleEngine {
  public NightlyReport() {
    super("report");
  }

  public static ServiceBuilder job() {
    return generic("nightly", "report", "sales")
        .job(1, 1)
        .schedule(
            JobSchedule.cron("0 3 * * *")
                .timeZone(ZoneId.of("Europe/Berlin"))
                .timeLimit(Duration.ofHours(1)));
  }

  @Override
  protected void run(TaskContext task) {
    task.log("Wrote the " + task.payload() + " report");
  }
}
