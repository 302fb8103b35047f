/** What the page reads of the Engine API's objects. */

export interface Meta {
  ID: string;
  Version: { Index: number };
  CreatedAt: string;
  UpdatedAt: string;
}

export type Labels = Record<string, string>;

export interface Node extends Meta {
  Spec: { Name?: string; Labels?: Labels; Role: "manager" | "worker"; Availability: string };
  Description?: {
    Hostname?: string;
    Platform?: { Architecture?: string; OS?: string };
    Resources?: { NanoCPUs?: number; MemoryBytes?: number };
    Engine?: { EngineVersion?: string; Labels?: Labels; Plugins?: { Type: string; Name: string }[] };
  };
  Status: { State: string; Addr?: string; Message?: string };
  ManagerStatus?: { Leader?: boolean; Reachability?: string; Addr?: string };
}

export interface Resources {
  Limits?: { NanoCPUs?: number; MemoryBytes?: number };
  Reservations?: { NanoCPUs?: number; MemoryBytes?: number };
}

export interface Reference {
  SecretID?: string;
  ConfigID?: string;
  File?: { Name?: string } | null;
}

export interface ContainerSpec {
  Image?: string;
  Command?: string[];
  Args?: string[];
  Env?: string[];
  Secrets?: Reference[] | null;
  Configs?: Reference[] | null;
  Mounts?: { Type?: string; Source?: string; Target?: string; ReadOnly?: boolean }[] | null;
}

export interface TaskTemplate {
  ContainerSpec?: ContainerSpec;
  ProcessSpec?: { Command?: string[]; Env?: string[]; Secrets?: Reference[]; Configs?: Reference[] };
  Runtime?: string;
  Resources?: Resources;
  Placement?: { Constraints?: string[]; MaxReplicas?: number };
  RestartPolicy?: { Condition?: string; Delay?: number; MaxAttempts?: number };
  Networks?: { Target?: string; Aliases?: string[] }[];
  ForceUpdate?: number;
}

export interface Port {
  Protocol?: string;
  TargetPort?: number;
  PublishedPort?: number;
  PublishMode?: string;
  HostIP?: string;
}

export interface ServiceSpec {
  Name: string;
  Labels?: Labels;
  TaskTemplate: TaskTemplate;
  Mode?: {
    Replicated?: { Replicas?: number };
    Global?: object;
    ReplicatedJob?: { MaxConcurrent?: number; TotalCompletions?: number };
    GlobalJob?: object;
  };
  UpdateConfig?: { Parallelism?: number; Delay?: number; FailureAction?: string; Order?: string };
  Networks?: { Target?: string }[];
  EndpointSpec?: { Mode?: string; Ports?: Port[] };
}

export interface Service extends Meta {
  Spec: ServiceSpec;
  ValuesHidden?: boolean;
  PreviousSpec?: ServiceSpec;
  Endpoint?: { Ports?: Port[]; VirtualIPs?: { NetworkID: string; Addr?: string }[] };
  UpdateStatus?: {
    State?: string;
    StartedAt?: string;
    CompletedAt?: string;
    Message?: string;
    Canary?: { Phase: string; Slots?: number[] };
    PausedOnRequest?: boolean;
  };
}

/** As the API has it; the page keeps a {@link Task} of it. */
export interface TaskReply extends Meta {
  Spec?: TaskTemplate;
  ServiceID: string;
  Slot?: number;
  NodeID?: string;
  Status: { Timestamp?: string; State: string; Message?: string; Err?: string };
  DesiredState: string;
  Reason?: string;
  NetworksAttachments?: { Network?: { ID?: string }; Addresses?: string[] }[] | null;
}

/** Little, because there may be tens of thousands. */
export interface Task {
  id: string;
  service: string;
  node: string;
  slot: number;
  state: string;
  desired: string;
  message: string;
  error: string;
  reason: string;
  /** When the state began, in milliseconds since 1970. */
  since: number;
  created: number;
  updated: number;
  image: string;
  cpu: number;
  memory: number;
  networks: { id: string; addresses: string[] }[];
}

export interface Network {
  Id: string;
  Name: string;
  Created: string;
  Scope: string;
  Driver: string;
  Internal?: boolean;
  Attachable?: boolean;
  Ingress?: boolean;
  IPAM?: { Config?: { Subnet?: string; Gateway?: string }[] | null };
  Labels?: Labels | null;
}

export interface Stored extends Meta {
  Spec: { Name: string; Labels?: Labels | null };
}

export interface SwarmEvent {
  Type: string;
  Action: string;
  Actor: { ID: string; Attributes: Record<string, string> };
  time: number;
  timeNano: number;
}

export interface Info {
  Name?: string;
  ServerVersion?: string;
  Swarm?: {
    NodeID?: string;
    LocalNodeState?: string;
    ControlAvailable?: boolean;
    Error?: string;
    Cluster?: { ID?: string; FeatureLevel?: number; Spec?: { Name?: string } };
  };
  Warnings?: string[] | null;
}

/** The response of GET /swarm/whoami. */
export interface Caller {
  Name: string;
  Role: "viewer" | "deployer" | "admin";
  Stacks?: string[];
}
