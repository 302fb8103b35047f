import { get } from "./api";
import { useFetched } from "./fetched";
import { Empty, State } from "./parts";
import { Table } from "./table";

interface Domain {
  Name: string;
  Backends?: { Path?: string; Service: string; Port: number }[];
  /** Absent while the domain is pending. */
  State?: string;
  Error?: string;
  ExpiresAt?: string;
}

/** The response of GET /swarm/proxy. */
interface Status {
  /** Absent if the proxy is disabled. */
  Settings?: object;
  Domains?: Domain[];
}

const REFRESH_MS = 5_000;

const services = ({ Backends = [] }: Domain): string =>
  Backends.map((one) => `${one.Path ?? "/"} → ${one.Service}:${one.Port}`).join(", ");

/** Lists the domains of the HTTPS proxy, with their services and certificates. */
export function Domains() {
  const { value, error } = useFetched("", () => get<Status>("swarm/proxy"), REFRESH_MS);
  const domains = value?.Domains ?? [];
  return (
    <>
      <h1>Domains</h1>
      {error !== undefined && <p class="notice">Cannot list the domains: {error}</p>}
      {value && !value.Settings && (
        <p class="notice">
          The proxy is disabled. To serve domains, run <code>swarm proxy enable</code>.
        </p>
      )}
      {value && domains.length === 0 && <Empty title="No service has a domain." />}
      {domains.length > 0 && (
        <Table
          label="Domains"
          layout="domain-row"
          columns={[
            ["Domain", (one) => one.Name],
            ["Services", services],
            ["Expires", (one) => one.ExpiresAt ?? ""],
            ["Status", (one) => one.State ?? ""],
          ]}
          of={domains}
          id={(one) => one.Name}
          row={(one) => <Row of={one} />}
        />
      )}
    </>
  );
}

function Row({ of }: { of: Domain }) {
  const { State: state = "pending", Error: error } = of;
  return (
    <div class="row domain-row">
      <b>{of.Name}</b>
      <span>{services(of)}</span>
      <span class="dim">{of.ExpiresAt?.slice(0, "YYYY-MM-DD".length)}</span>
      <State look={error !== undefined ? "failed" : state === "serving" ? "running" : "waiting"}>
        {error ?? state}
      </State>
    </div>
  );
}
