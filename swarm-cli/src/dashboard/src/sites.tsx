import { get } from "./api";
import { type Fetched, useFetched } from "./fetched";
import { Link, State } from "./parts";
import type { Labels } from "./types";
import type { Look } from "./words";

export interface Backend {
  Path?: string;
  Service: string;
  Port: number;
  Password?: boolean;
  Allow?: string[];
  ForwardAuth?: string[];
  Redirect?: string;
  RedirectPending?: boolean;
  Stopped?: boolean;
  Options?: string[];
}

export interface Domain {
  Name: string;
  Backends?: Backend[];
  State?: string;
  Error?: string;
  ExpiresAt?: string;
  NextOrderAt?: string;
  /** Present if an administrator supplied the certificate. */
  CertificateSecret?: string;
  /** Present while visitors get the maintenance page. */
  Maintenance?: { Message?: string };
}

/** The response of GET /swarm/proxy. */
export interface ProxyStatus {
  /** Absent if the proxy is disabled. */
  Settings?: { AcmeDirectory?: string };
  Error?: string;
  Domains?: Domain[];
  ClosedRoutes?: { Address: string; Service: string; Release: string }[];
}

const REFRESH_MS = 5_000;
const LOOKS: Record<string, Look> = {
  serving: "running",
  failed: "failed",
  stopped: "leaving",
  maintenance: "leaving",
};

export const useProxy = (): Fetched<ProxyStatus> =>
  useFetched("", () => get<ProxyStatus>("swarm/proxy"), REFRESH_MS);

/** Whether the leader manages this service, secret or config for the HTTPS proxy. */
export const belongsToProxy = (spec: { Name: string; Labels?: Labels | null }): boolean =>
  spec.Labels?.["dev.swarm.proxy"] !== undefined && spec.Name.startsWith("swarm-proxy");

export function stateOf(domain: Domain): string {
  if (domain.Maintenance && domain.State === "serving") return "maintenance";
  return domain.Backends?.every((backend) => backend.Stopped) ? "stopped" : (domain.State ?? "pending");
}

export const lookOf = (domain: Domain): Look => LOOKS[stateOf(domain)] ?? "waiting";

export const pageOfDomain = (name: string): string => `domains/${encodeURIComponent(name)}`;

/** Opens the site in a new tab. A wildcard has no address. */
export function SiteLink({ name }: { name: string }) {
  return name.startsWith("*") ? (
    <span>{name}</span>
  ) : (
    <a class="external" href={`https://${name}/`} target="_blank" rel="noreferrer">
      {name}
    </a>
  );
}

export function Site({ of }: { of: Domain }) {
  const state = stateOf(of);
  return (
    <State look={lookOf(of)}>
      <SiteLink name={of.Name} />
      {state !== "serving" && (
        <Link to={pageOfDomain(of.Name)} class={state === "failed" ? "tag bad" : "tag"}>
          {state}
        </Link>
      )}
    </State>
  );
}
