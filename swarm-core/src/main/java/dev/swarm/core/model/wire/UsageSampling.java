package dev.swarm.core.model.wire;

import dev.swarm.v1.SampleUsageRequest;
import dev.swarm.v1.SampleUsageResponse;

/** The request with which the leader asks an agent for the CPU and memory usage of its tasks. */
public final class UsageSampling {
  public static final AgentMethod<SampleUsageRequest, SampleUsageResponse> METHOD =
      new AgentMethod<>("usage", SampleUsageRequest.parser(), SampleUsageResponse.parser());

  private UsageSampling() {}
}
