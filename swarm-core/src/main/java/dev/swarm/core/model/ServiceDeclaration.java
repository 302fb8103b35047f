package dev.swarm.core.model;

import dev.swarm.v1.Declaration;

/**
 * What an application last declared for a service. Updates leave it alone. It loses its digest if
 * its rollout was rolled back before it completed.
 *
 * @param id the service's ID
 */
public record ServiceDeclaration(String id, Meta meta, Declaration declaration) {
  public ServiceDeclaration withMeta(Meta changed) {
    return new ServiceDeclaration(id, changed, declaration);
  }
}
