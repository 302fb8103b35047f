package dev.swarm.compose.mount;

/** How a deploy treats the project's files and containers on the client's own node. */
public enum ProjectMode {
  /** Keeps the project's stored choice. A new project's writable files are copied to volumes. */
  STORED,
  /** Mounts the writable files where they are. */
  IN_PLACE,
  /** Also takes over the images and volumes of Docker Compose's containers. */
  ADOPT,
  /**
   * For a plan: {@link #ADOPT} if only that can deploy the project, and otherwise {@link #STORED}.
   */
  PREVIEW,
  /**
   * Like {@link #STORED}, for a job with the named service's settings. Nothing that another
   * checkout has deployed is replaced, unless it was edited here.
   */
  JOB
}
