package dev.swarm.cli.json;

import dev.swarm.v1.MaintenancePageRequest;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.ProxyStatus;
import dev.swarm.v1.UpdateDomainRequest;
import dev.swarm.v1.UpdateProxyRequest;

/** JSON mappings for the HTTPS proxy. */
public final class ProxyJsonMappings {
  public static final ProtobufJsonMapping SETTINGS =
      ProtobufJsonMapping.conventional(ProxySettings.getDefaultInstance());
  public static final ProtobufJsonMapping CHANGES =
      ProtobufJsonMapping.conventional(UpdateProxyRequest.getDefaultInstance());
  public static final ProtobufJsonMapping STATUS =
      ProtobufJsonMapping.conventional(ProxyStatus.getDefaultInstance());
  public static final ProtobufJsonMapping UPDATE =
      ProtobufJsonMapping.conventional(UpdateDomainRequest.getDefaultInstance());

  public static final ProtobufJsonMapping MAINTENANCE =
      ProtobufJsonMapping.conventional(MaintenancePageRequest.getDefaultInstance());

  private ProxyJsonMappings() {}
}
