package dev.swarm.core.feature.internal;

/**
 * Each feature that an older manager would ignore or misread, with the feature level that adds it.
 * A swarm may use a feature once all its managers support that level. CONTRIBUTING.md says when to
 * add a level. The order is by level.
 */
public enum ClusterFeature {
  INVITATIONS(5, "limit a join token's time or uses"),
  /** Also stores the locations of local volumes. */
  SAFE_FAILOVER(6, "delay rescheduling after a mass failure"),
  ENCRYPTED_NETWORKS(6, "encrypt a network on nodes with the Swarm daemon"),
  /** A follower forwards the agent's answer to the leader. */
  AGENT_REQUESTS(6, "send a request to a node's agent"),
  HOST_ADDRESSES(6, "publish a port on one host address"),
  HOST_MAINTENANCE(6, "start maintenance"),
  /** Also the versions of secrets and configs. */
  REVISIONS(6, "use stack revisions"),
  /** Graceful drains, and moves under the update policy. */
  TASK_MOVES(6, "move tasks"),
  /** Rules between services, and by engine version. */
  PLACEMENT(6, "use placement rules"),
  /** Devices and privileged mode, for example. */
  CONTAINER_OPTIONS(6, "set container options"),
  SYSTEM_SERVICES(6, "create a system service"),
  VOLUMES(7, "manage volumes"),
  DEFAULT_RESCHEDULE_DELAY(7, "set a default for --reschedule-after"),
  DEPLOYS(7, "run a deploy on the managers"),
  IMAGE_PRUNING(7, "limit images or logs"),
  TIME_REWIND(7, "move the stored times back"),
  USERS(7, "manage users"),
  READ_ONLY_SOCKET(7, "use the read-only socket"),
  CANARIES(7, "promote, pause or resume an update"),
  SCHEDULES(7, "schedule a job"),
  LARGE_EXEC_OUTPUT(7, "forward exec output in messages over 32 KiB"),
  /** Managers keep such a task off the nodes that would write a file. */
  SECRET_VARIABLES(7, "pass a secret as an environment variable"),
  GENERIC_TASK_FILES(7, "give secrets or configs to a task without a container"),
  LOCAL_NETWORK_ATTACHMENTS(7, "attach a container to a node-local network"),
  USER_GRANTS(8, "renew a user, or grant more than stacks and networks"),
  /** A task stays runnable while its stand-in starts on another node. */
  REVERSIBLE_FAILOVER(8, "start a stand-in"),
  RUN_RETRIES(8, "record the retried tasks of a job's run"),
  ZONE_OFFSETS(8, "store the offsets of a schedule's time zone"),
  PUSHED_IMAGES(8, "push an image"),
  ROLLOUTS(8, "record the outcome of a rollout"),
  TASK_INSTANCES(8, "use a task's fencing token or run ID"),
  REQUEST_RECEIPTS(8, "record the IDs of applied requests"),
  /** A deploy can spare services from pruning, and start exited services again. */
  COMPOSE_PROJECTS(8, "deploy a Compose project"),
  /** Volumes' marks, consent to leaving them, and the nodes of host paths. */
  VOLUME_MARKS(8, "use --move-volumes"),
  /** Also stores the time of the last backup. */
  ALERTS(8, "manage alerts"),
  REWIND_KEEPS_CREDENTIALS(8, "keep credentials while the stored times move back"),
  STORED_GENERATION(8, "store the generation of a restore"),
  BACKUPS(9, "manage backups in a repository"),
  DECLARATIONS(9, "store a declaration or a shard count"),
  /** A deploy waits for a dependency's health instead of its monitor period. */
  HEALTHY_GOAL(9, "wait for the goal HEALTHY"),
  PROXY(9, "manage the proxy"),
  DATA_GATE(9, "check a write for data loss"),
  /** The managers start only a service's exited tasks. */
  START_EXITED(9, "start a project"),
  /** What a Compose project keeps across {@code down}. */
  PROJECT_STATE(10, "store a project's state"),
  HOST_PATHS(10, "keep a project's directories on their node"),
  PATH_BACKUPS(10, "back up host paths"),
  BACKUP_SETTINGS(10, "update the backup settings"),
  STOPPED_BACKUPS(10, "stop a volume's tasks for its backup"),
  EARLIER_REPOSITORIES(10, "keep the backups of an earlier repository"),
  READ_BACK_TIMES(10, "record when each part of a repository was read"),
  /** Nodes also mark unfinished installs, and move leftover volumes aside. */
  GROUP_RESTORES(10, "restore several volumes"),
  /** Also an exec that waits for a service's newest version, or attaches to a job. */
  EXEC_OPTIONS(10, "exec with these options"),
  ROUTE_OPTIONS(10, "set route options"),
  ACCESS_LOGS(10, "read an access log"),
  /** Trusted proxies, a health path, and an update of the settings. */
  PROXY_SETTINGS(10, "use these proxy settings"),
  WILDCARD_CERTIFICATES(10, "supply a wildcard certificate"),
  DOMAIN_PROBES(10, "record the checks of a domain"),
  PROXY_DRAINS(10, "let a replaced proxy finish its connections"),
  DEFAULT_IMAGES(10, "let an image follow the releases of Swarm"),
  /** Also constraints on an application's version. */
  VERSIONED_DECLARATIONS(10, "store a service's declaration"),
  /** Docker's clients expect a new version. Also adds the index offset. */
  RESUBMISSIONS(11, "record an unchanged update"),
  CHECKOUTS(11, "record what each checkout of a project deployed"),
  /** Also stores the changes of routes. */
  ROUTE_CHANGES(11, "use wildcard routes, sticky sessions or single sign-on"),
  /** Also a tag for each backup, and the projects of saved host paths. */
  REPOSITORY_IDS(11, "change the repository's address"),
  /** A restore's generation can then be lower than its versions imply. */
  RESTORE_INDEX(11, "store a restore's index"),
  /** Also who declined it, and whether the latest declaration had a version. */
  DECLARED_VALUES(11, "record who set a secret's or config's value"),
  PEER_LISTS(11, "change the peer list of embedded copies"),
  TOKEN_OFFSET(11, "raise fencing tokens after all managers have restarted"),
  CLUSTER_VOLUMES(11, "use cluster volumes"),
  KEY_ROTATION(11, "replace the Raft log's data key"),
  SECRET_DRIVERS(11, "use a secret driver"),

  /** A removed route with access rules stays closed, and rollbacks take a choice about access. */
  PROTECTED_ROUTES(12, "keep a protected page protected"),
  /** By default, a task starts neither without its data nor beside a second writer. */
  DATA_SAFETY(12, "keep every task with its data"),
  /** Also daemons that change a network's encryption, or isolate it if they cannot encrypt. */
  DATA_PATH_ENCRYPTION(12, "set --data-path-encryption"),
  LARGE_PLANS(12, "plan a stack of more than 2000 objects");

  private final int level;
  private final String operation;

  /**
   * @param operation completes the error message "cannot"
   */
  ClusterFeature(int level, String operation) {
    this.level = level;
    this.operation = operation;
  }

  /** Returns the highest level of any feature. */
  public static int newestLevel() {
    return values()[values().length - 1].level;
  }

  public int level() {
    return level;
  }

  /** Whether a swarm or a node with this feature level has the feature. */
  public boolean isIn(int featureLevel) {
    return featureLevel >= level;
  }

  /** Returns the error message for a swarm whose level is too low. */
  public String refusal() {
    return refusal(operation);
  }

  /** Like {@link #refusal()}, for one use of the feature, such as "set the label X". */
  public String refusal(String use) {
    return "cannot %s: that requires feature level %d; upgrade all managers".formatted(use, level);
  }
}
