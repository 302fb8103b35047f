package dev.swarm.cli.json;

import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.ManagerStatus;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeCSIInfo;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.NodeTLSInfo;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.Topology;

/** JSON mappings for nodes and their specs in the Engine API. */
public final class NodeJsonMappings {
  public static final ProtobufJsonMapping NODE_SPEC =
      ProtobufJsonMapping.of(NodeSpec.getDefaultInstance())
          .inline("annotations", CommonJsonMappings.ANNOTATIONS)
          // Required: they default to worker and active, so a typo could demote a manager.
          .required("Role", "desired_role")
          .required("Availability", "availability")
          .build();

  private static final ProtobufJsonMapping ENGINE =
      ProtobufJsonMapping.of(EngineDescription.getDefaultInstance())
          .field("EngineVersion", "engine_version")
          .field("Labels", "labels")
          .field(
              "Plugins",
              "plugins",
              ProtobufJsonMapping.of(PluginDescription.getDefaultInstance())
                  .field("Type", "type")
                  .field("Name", "name")
                  .build())
          .build();

  public static final ProtobufJsonMapping TLS_INFO =
      ProtobufJsonMapping.of(NodeTLSInfo.getDefaultInstance())
          .field("TrustRoot", "trust_root", ScalarJsonConverter.TEXT)
          .field("CertIssuerSubject", "cert_issuer_subject")
          .field("CertIssuerPublicKey", "cert_issuer_public_key")
          .build();

  private static final ProtobufJsonMapping CSI_INFO =
      ProtobufJsonMapping.of(NodeCSIInfo.getDefaultInstance())
          .field("PluginName", "plugin_name")
          .field("NodeID", "node_id")
          .field("MaxVolumesPerNode", "max_volumes_per_node")
          .field(
              "AccessibleTopology",
              "accessible_topology",
              ProtobufJsonMapping.of(Topology.getDefaultInstance())
                  .field("Segments", "segments")
                  .build())
          .build();

  private static final ProtobufJsonMapping DESCRIPTION =
      ProtobufJsonMapping.of(NodeDescription.getDefaultInstance())
          .field("Hostname", "hostname")
          .always("Platform", "platform", CommonJsonMappings.PLATFORM)
          .always("Resources", "resources", CommonJsonMappings.RESOURCES)
          .always("Engine", "engine", ENGINE)
          .always("TLSInfo", "tls_info", TLS_INFO)
          .field("CSIInfo", "csi_info", CSI_INFO)
          .field("Program", "program")
          .field("FeatureLevel", "feature_level")
          .build();

  private static final ProtobufJsonMapping STATUS =
      ProtobufJsonMapping.of(NodeStatus.getDefaultInstance())
          .always("State", "state")
          .field("Message", "message")
          .field("Addr", "addr")
          .build();

  private static final ProtobufJsonMapping MANAGER_STATUS =
      ProtobufJsonMapping.of(ManagerStatus.getDefaultInstance())
          .field("Leader", "leader")
          .always("Reachability", "reachability")
          .field("Addr", "addr")
          .build();

  public static final ProtobufJsonMapping NODE =
      ProtobufJsonMapping.of(Node.getDefaultInstance())
          .always("ID", "id")
          .inline("meta", CommonJsonMappings.META)
          .always("Spec", "spec", NODE_SPEC)
          .always("Description", "description", DESCRIPTION)
          .always("Status", "status", STATUS)
          .field("ManagerStatus", "manager_status", MANAGER_STATUS)
          // Constraints match the current role, which the JSON has only in this form.
          .check((_, into) -> {
            if (into instanceof Node.Builder node && node.hasManagerStatus()) {
              node.setRole(NodeRole.MANAGER);
            }
          })
          .build();

  private NodeJsonMappings() {}
}
