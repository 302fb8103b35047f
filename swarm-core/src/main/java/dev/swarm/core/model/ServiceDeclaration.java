package dev.swarm.core.model;

import dev.swarm.v1.Declaration;

/**
 * What an application last declared for a service. Updates and rollbacks leave it alone.
 *
 * @param id the service's ID
 */
public record ServiceDeclaration(String id, Meta meta, Declaration declaration) {
  public ServiceDeclaration withMeta(Meta changed) {
    return new ServiceDeclaration(id, changed, declaration);
  }
}
