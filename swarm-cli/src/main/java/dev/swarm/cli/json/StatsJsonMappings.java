package dev.swarm.cli.json;

import dev.swarm.v1.HostMemory;
import dev.swarm.v1.NodeStats;
import dev.swarm.v1.ResourceAmount;
import dev.swarm.v1.ServiceStats;
import dev.swarm.v1.StatsReport;
import dev.swarm.v1.TaskStats;

/** The JSON mapping for CPU and memory usage reports. */
public final class StatsJsonMappings {
  private static final ProtobufJsonMapping AMOUNT =
      ProtobufJsonMapping.of(ResourceAmount.getDefaultInstance())
          .always("NanoCPUs", "nano_cpus")
          .always("MemoryBytes", "memory_bytes")
          .build();

  private static final ProtobufJsonMapping HOST_MEMORY =
      ProtobufJsonMapping.of(HostMemory.getDefaultInstance())
          .always("TotalBytes", "total_bytes")
          .always("AvailableBytes", "available_bytes")
          .build();

  private static final ProtobufJsonMapping NODE =
      ProtobufJsonMapping.of(NodeStats.getDefaultInstance())
          .always("ID", "id")
          .always("Name", "name")
          .always("Status", "status")
          .always("Message", "message")
          .always("Tasks", "tasks")
          .always("SampledTasks", "sampled_tasks")
          .field("Usage", "usage", AMOUNT)
          .always("Reserved", "reserved", AMOUNT)
          .always("Capacity", "capacity", AMOUNT)
          .field("HostMemory", "host_memory", HOST_MEMORY)
          .always("Paths", "paths")
          .build();

  private static final ProtobufJsonMapping SERVICE =
      ProtobufJsonMapping.of(ServiceStats.getDefaultInstance())
          .always("ID", "id")
          .always("Name", "name")
          .always("Tasks", "tasks")
          .always("SampledTasks", "sampled_tasks")
          .field("Usage", "usage", AMOUNT)
          .always("Reserved", "reserved", AMOUNT)
          .always("Limit", "limit", AMOUNT)
          .build();

  private static final ProtobufJsonMapping TASK =
      ProtobufJsonMapping.of(TaskStats.getDefaultInstance())
          .always("ID", "id")
          .always("Name", "name")
          .always("ServiceID", "service_id")
          .always("NodeID", "node_id")
          .field("Usage", "usage", AMOUNT)
          .field("Health", "health")
          .build();

  public static final ProtobufJsonMapping REPORT =
      ProtobufJsonMapping.of(StatsReport.getDefaultInstance())
          .always("At", "at")
          .always("Nodes", "nodes", NODE)
          .always("Services", "services", SERVICE)
          .field("Tasks", "tasks", TASK)
          .build();

  private StatsJsonMappings() {}
}
