import { ask } from "./dialog";
import { accessLogOf } from "./log-sources";
import { Logs } from "./logs";
import { Empty, Facts, Link, Missing, ServiceName, State } from "./parts";
import {
  type Backend,
  type Domain,
  lookOf,
  pageOfDomain,
  type ProxyStatus,
  SiteLink,
  stateOf,
  useProxy,
} from "./sites";
import { mayAct, mayOperate, serviceNamed } from "./swarm";
import { Table } from "./table";
import { date, stackOf } from "./words";

/** Lists the domains of the HTTPS proxy, with their routes and certificates. */
export function Domains() {
  const { value, error } = useProxy();
  const domains = value?.Domains ?? [];
  return (
    <>
      <h1>Domains</h1>
      <ProxyNotices of={value} error={error} />
      {value && domains.length === 0 && (
        <Empty title="No service has a domain.">
          Add one: <code>swarm service update --domain-add shop.example.com web</code>
        </Empty>
      )}
      <Table
        label="Domains"
        layout="domain-row"
        columns={[
          ["Domain", (one) => one.Name],
          ["Routes and options", (one) => one.Backends?.[0]?.Service ?? ""],
          ["Certificate expires", (one) => one.ExpiresAt ?? ""],
          ["Status", stateOf],
        ]}
        of={domains}
        id={(one) => one.Name}
        row={(one) => (
          <div class="row domain-row">
            <Link to={pageOfDomain(one.Name)}>{one.Name}</Link>
            <Routes of={one} />
            <span class="dim">{one.ExpiresAt ? date(one.ExpiresAt) : "no certificate"}</span>
            <State look={lookOf(one)}>{stateOf(one)}</State>
            {one.Error && <p class="row-error">{one.Error}</p>}
          </div>
        )}
      />
    </>
  );
}

function ProxyNotices({ of, error }: { of?: ProxyStatus; error?: string }) {
  return (
    <>
      {error !== undefined && <p class="notice">Cannot list the domains: {error}</p>}
      {of?.Error && <p class="notice">The proxy cannot be updated: {of.Error}</p>}
      {of?.ClosedRoutes?.map((route) => (
        <p key={route.Address} class="notice">
          {route.Address} answers 404, because service {route.Service} protected it. To release it, run{" "}
          <code>{route.Release}</code>.
        </p>
      ))}
      {of && !of.Settings && (
        <p class="notice">
          The proxy is disabled. To serve domains, run <code>swarm proxy enable</code>.
        </p>
      )}
    </>
  );
}

function optionsOf(route: Backend): string[] {
  const waits = route.RedirectPending ? " (waits for its certificate)" : "";
  return [
    ...(route.Redirect ? [`redirect to ${route.Redirect}${waits}`] : []),
    ...(route.Password ? ["password"] : []),
    ...(route.Allow ?? []).map((subnets) => `allow ${subnets.replaceAll(",", ", ")}`),
    ...(route.ForwardAuth ?? []).map((service) => `forward-auth ${service}`),
    ...(route.Options ?? []),
    ...(route.Stopped ? ["stopped"] : []),
  ];
}

function Routes({ of }: { of: Domain }) {
  return (
    <div class="routes">
      {of.Backends?.map((route) => (
        <div key={route.Path ?? "/"}>
          <span>
            <code>{route.Path ?? "/"}</code> → <ServiceName name={route.Service} />
            <span class="dim">:{route.Port}</span>
          </span>
          {optionsOf(route).map((option) => (
            <span key={option} class="tag">
              {option}
            </span>
          ))}
        </div>
      ))}
    </div>
  );
}

export function renew({ Name, CertificateSecret }: Pick<Domain, "Name" | "CertificateSecret">): void {
  ask({
    title: `Renew the certificate of ${Name}?`,
    body: CertificateSecret ? (
      <p class="notice">
        The domain stops using your certificate in the secret {CertificateSecret}, and gets its
        certificates from the CA.
      </p>
    ) : (
      <p>The leader orders a new certificate now. The CA limits the orders in a week.</p>
    ),
    button: "Renew",
    request: () => ({ path: "swarm/proxy/certificate", body: { Domain: Name } }),
  });
}

function startMaintenance({ Name, Maintenance }: Domain): void {
  ask({
    title: `Show a maintenance page on ${Name}?`,
    body: <p>Every request gets 503 and this message, also on protected paths. The services keep running.</p>,
    field: { label: "Message", value: Maintenance?.Message ?? "This site is down for maintenance." },
    button: "Show page",
    request: (Message) => ({ path: "swarm/proxy/maintenance", body: { Domain: Name, Message } }),
  });
}

function endMaintenance({ Name }: Domain): void {
  ask({
    title: `End the maintenance of ${Name}?`,
    body: <p>The requests go to its services again.</p>,
    button: "End maintenance",
    request: () => ({ path: "swarm/proxy/maintenance", body: { Domain: Name, Off: true } }),
  });
}

function DomainButtons({ of }: { of: Domain }) {
  const service = serviceNamed(of.Backends?.[0]?.Service ?? "");
  if (!service || !mayOperate(stackOf(service.Spec.Labels))) return null;
  return (
    <div class="buttons">
      <button onClick={() => startMaintenance(of)}>{of.Maintenance ? "Change message" : "Start maintenance"}</button>
      {of.Maintenance && <button onClick={() => endMaintenance(of)}>End maintenance</button>}
      {mayAct("admin") && !of.Name.startsWith("*") && <button onClick={() => renew(of)}>Renew certificate</button>}
    </div>
  );
}

function renewal(domain: Domain, proxy: ProxyStatus): string {
  if (domain.NextOrderAt) return date(domain.NextOrderAt);
  if (domain.CertificateSecret) return "when you rotate its secrets";
  return proxy.Settings && !domain.Name.startsWith("*") ? "in progress" : "none";
}

export function DomainPage({ name }: { name: string }) {
  const { value, error } = useProxy();
  const domain = value?.Domains?.find((one) => one.Name === name);
  if (value && !domain) return <Missing kind="domain" name={name} list="domains" />;
  return (
    <>
      <header class="head">
        <h1>{name}</h1>
        {domain && (
          <span class={`pill ${lookOf(domain)}`}>
            <State look={lookOf(domain)}>{stateOf(domain)}</State>
          </span>
        )}
        {domain && value?.Settings && <DomainButtons of={domain} />}
      </header>
      <ProxyNotices of={value} error={error} />
      {value && domain && (
        <>
          {domain.Error && <p class="refusal">{domain.Error}</p>}
          {domain.Maintenance && (
            <p class="notice">
              Visitors get the maintenance page{domain.Maintenance.Message ? `: ${domain.Maintenance.Message}` : "."}
            </p>
          )}
          <Facts
            of={[
              ["Site", <SiteLink name={name} />],
              ["Certificate expires", domain.ExpiresAt ? date(domain.ExpiresAt) : "no certificate"],
              ["Next renewal", renewal(domain, value)],
              [
                "Certificate source",
                domain.CertificateSecret
                  ? `the secret ${domain.CertificateSecret}`
                  : value.Settings?.AcmeDirectory,
              ],
            ]}
          />
          <h2>Routes and options</h2>
          <div class="card">
            <Routes of={domain} />
          </div>
          <AccessLogs of={domain} />
        </>
      )}
    </>
  );
}

function AccessLogs({ of }: { of: Domain }) {
  const logged = of.Backends?.filter((route) => route.Options?.includes("access-log")) ?? [];
  const services = logged.flatMap((route) => serviceNamed(route.Service) ?? []);
  return (
    <>
      <h2 class="next">Access log</h2>
      {!services[0] ? (
        <Empty title="The access log is off.">
          To turn it on, give the service the label <code>dev.swarm.domain.access-log=true</code>.
        </Empty>
      ) : mayOperate(stackOf(services[0].Spec.Labels)) ? (
        <Logs source={accessLogOf(of.Name, services)} />
      ) : (
        <p class="dim">Only administrators and the project's deployers can read this log.</p>
      )}
    </>
  );
}
