import { useState } from "preact/hooks";
import { force, removeService, restart, rollback, scale, updateImage } from "./actions";
import { UsageGraphs } from "./graphs";
import { logOfService } from "./log-sources";
import { Logs } from "./logs";
import { labelTexts } from "./filter";
import { Empty, type Fact, Facts, Labels, Link, Missing, Search, Tabs, useClock, useSwarm } from "./parts";
import { ObjectProblems } from "./problems";
import { ServiceProgress } from "./progress";
import { isScheduled, runOfTab, RunOutput, Runs, RunSummary } from "./runs";
import { belongsToProxy } from "./sites";
import { Spec } from "./spec";
import { useStateWord } from "./state-pill";
import { lookOfState, wordOfState } from "./state-report";
import { useStates } from "./states";
import { mayOperate, nodeName, swarm } from "./swarm";
import { Table } from "./table";
import { TaskTable } from "./tasks";
import type { Port, Service, Task } from "./types";
import { UpdateButtons } from "./updates";
import { ServiceUsage, useServiceUsage } from "./usage";
import {
  ago,
  alphabetic,
  byName,
  isProcess,
  isUpdating,
  mode,
  portHost,
  portText,
  program,
  replicas,
  stackOf,
} from "./words";

const tasksOf = (service: Service): Task[] => swarm.tasksOf.get(service.ID) ?? [];

/** A published port is where people find the service: by the name that they found this page. */
function Ports({ of }: { of?: Port[] }) {
  return (
    <span class="ports">
      {(of ?? []).map((port) =>
        port.PublishedPort && port.Protocol !== "udp" && port.Protocol !== "sctp" ? (
          <a
            key={portText(port)}
            href={`http://${portHost(port) ?? location.hostname}:${port.PublishedPort}/`}
            rel="noreferrer"
            target="_blank"
          >
            {portText(port)}
          </a>
        ) : (
          <span key={portText(port)}>{portText(port)}</span>
        ),
      )}
    </span>
  );
}

function Tally({ service }: { service: Service }) {
  const state = useStates().services.get(service.ID);
  const word = useStateWord(state);
  return (
    <span class="tally">
      <i class={`cell ${lookOfState(state)}`} aria-hidden="true" />
      {state?.DesiredTasks && (
        <span class="counts">
          <b>{state.RunningTasks ?? 0}</b>/{state.DesiredTasks}{" "}
        </span>
      )}
      {word}
    </span>
  );
}

/** The spec's image, after those that the tasks really run. */
function Program({ service, class: style }: { service: Service; class?: string }) {
  const running = useStates().services.get(service.ID)?.RunningImages;
  const wanted = program(service.Spec);
  const text = running ? `runs ${running.join(", ")}; wanted: ${wanted}` : wanted;
  return (
    <code class={style} title={text}>
      {text}
    </code>
  );
}

function ServiceRow({ service }: { service: Service }) {
  const name = service.Spec.Name;
  const stack = stackOf(service.Spec.Labels);
  const prefix = name.startsWith(`${stack}_`) ? stack : "";
  return (
    <div class="row service-row">
      <span>
        <a href={`#/services/${service.ID}`} aria-label={name} title={name}>
          <span class="prefix clip">{prefix}</span>
          {name.slice(prefix.length)}
        </a>{" "}
        {belongsToProxy(service.Spec) ? (
          <span class="tag">built-in</span>
        ) : (
          <span class="dim">{mode(service.Spec) === "replicated" ? "" : mode(service.Spec)}</span>
        )}
        {service.UpdateStatus?.Canary && <span class="tag">canary</span>}
      </span>
      <Tally service={service} />
      {isScheduled(service.Spec) ? (
        <RunSummary service={service} />
      ) : isUpdating(service) || service.UpdateStatus?.Canary ? (
        <ServiceProgress service={service} />
      ) : (
        <Program service={service} class="dim clip" />
      )}
      <Ports of={service.Endpoint?.Ports} />
    </div>
  );
}

export function ServiceTable({ of, text = "" }: { of: Service[]; text?: string }) {
  const states = useStates();
  return (
    <Table
      label="Services"
      layout="service-row"
      columns={[
        ["Name", (service) => service.Spec.Name],
        ["State", (service) => wordOfState(states.services.get(service.ID))],
        ["Image or status", (service) => program(service.Spec)],
        ["Ports", (service) => service.Endpoint?.Ports?.[0]?.PublishedPort ?? 0],
      ]}
      of={of}
      filter={{ text, keywords: ({ Spec }) => [program(Spec), ...labelTexts(Spec.Labels)] }}
      heights={[44, 62]}
      id={(service) => service.ID}
      row={(service) => <ServiceRow service={service} />}
    />
  );
}

export function Services() {
  const { services } = useSwarm();
  const [text, setText] = useState("");
  return (
    <>
      <header class="head">
        <h1>Services</h1>
        <Search label="Filter by name, label or image" value={text} set={setText} />
      </header>
      {services.size === 0 ? (
        <Empty title="There are no services yet.">
          Create one: <code>swarm service create --name web --publish 80:80 nginx</code>
        </Empty>
      ) : (
        <ServiceTable of={[...services.values()].sort(byName)} text={text} />
      )}
    </>
  );
}

export function ServicePage({ id, tab = "tasks" }: { id: string; tab?: string }) {
  const { services } = useSwarm();
  const states = useStates();
  const usage = useServiceUsage(id);
  useClock();
  const service = services.get(id);
  if (!service) return <Missing kind="service" name={id} list="services" />;
  const spec = service.Spec;
  const status = service.UpdateStatus;
  const stack = stackOf(spec.Labels);
  const operates = mayOperate(stack);
  const run = runOfTab(tab);
  const isJob = mode(spec).endsWith("job");
  return (
    <>
      <header class="head">
        <h1>{spec.Name}</h1>
        <Tally service={service} />
        {operates && belongsToProxy(spec) && (
          <div class="buttons">
            <button onClick={() => restart(service)}>Restart</button>
          </div>
        )}
        {operates && !belongsToProxy(spec) && (
          <div class="buttons">
            {replicas(spec) !== undefined && <button onClick={() => scale(service)}>Scale</button>}
            {!isProcess(spec) && <button onClick={() => updateImage(service)}>Update image</button>}
            <UpdateButtons service={service} />
            {service.PreviousSpec && (
              <button onClick={() => rollback(service)}>Roll back</button>
            )}
            {!isJob && <button onClick={() => restart(service)}>Restart</button>}
            {isJob && !isScheduled(spec) && <button onClick={() => force(service)}>Run again</button>}
            <button class="danger" onClick={() => removeService(service)}>
              Remove
            </button>
          </div>
        )}
      </header>
      {belongsToProxy(spec) && (
        <p class="card">
          This is the built-in HTTPS proxy, which serves all <Link to="domains">domains</Link>. The leader
          manages its spec. To change it, run <code>swarm proxy update</code>.
        </p>
      )}
      <ObjectProblems of={states.services.get(id)} />
      <ServiceProgress service={service} />
      <Facts
        of={[
          [isProcess(spec) ? "Command" : "Image", <Program service={service} />],
          ...(stack ? [["Project", <Link to={`stacks/${encodeURIComponent(stack)}`}>{stack}</Link>] as Fact] : []),
          ["Mode", mode(spec)],
          ["Resources", <ServiceUsage of={usage} />],
          [
            "Ports",
            service.Endpoint?.Ports?.length ? (
              <Ports of={service.Endpoint.Ports} />
            ) : (
              <span class="dim">none published</span>
            ),
          ],
          ["Labels", <Labels of={spec.Labels} />],
          ["Updated", ago(Date.parse(service.UpdatedAt))],
          ...(status?.State
            ? [["Last update", status.Message ?? status.State] as [string, string]]
            : []),
        ]}
      />
      {isScheduled(spec) && <Runs service={service} />}
      {!isJob && <UsageGraphs of={usage} />}
      <Tabs
        label={`About ${spec.Name}`}
        page={`services/${id}`}
        of={{ tasks: "Tasks", logs: "Logs", spec: "Spec" }}
        current={run ? "logs" : tab}
      />
      {(tab === "logs" || run) && !operates ? (
        <p class="dim">Only administrators and the stack's deployers can read these logs.</p>
      ) : run ? (
        <RunOutput service={service} number={run} />
      ) : tab === "logs" ? (
        <Logs source={logOfService(service)} />
      ) : tab === "spec" ? (
        <Spec service={service} />
      ) : (
        <Tasks of={tasksOf(service)} />
      )}
    </>
  );
}

/** By slot, and in each the newest first: below it is what it replaced. */
function Tasks({ of }: { of: Task[] }) {
  const sorted = [...of].sort(
    (a, b) =>
      a.slot - b.slot ||
      (a.slot ? 0 : alphabetic(nodeName(a.node), nodeName(b.node))) ||
      b.created - a.created,
  );
  if (sorted.length === 0) return <Empty title="This service has no tasks." />;
  return <TaskTable tasks={sorted} of="node" />;
}
