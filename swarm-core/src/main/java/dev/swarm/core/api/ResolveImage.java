package dev.swarm.core.api;

import dev.swarm.core.PublicApi;

/** When a deploy asks the registry for the digests of its images. */
@PublicApi
public enum ResolveImage {
  ALWAYS,
  /** Only for new services, and for services whose image name or tag has changed. */
  CHANGED,
  NEVER
}
