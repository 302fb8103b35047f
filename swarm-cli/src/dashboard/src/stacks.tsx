import { useState } from "preact/hooks";
import { RestoreData } from "./backups";
import { ask } from "./dialog";
import { logOfProject } from "./log-sources";
import { Logs } from "./logs";
import { Empty, Facts, Missing, Search, Tabs, useSwarm } from "./parts";
import { ObjectProblems } from "./problems";
import { LastDeploy } from "./progress";
import { BackupAge, type Project, ProjectCards, servicesOf, useProjects } from "./projects";
import { Revisions, rollBack } from "./revisions";
import { ServiceTable } from "./services";
import { Site } from "./sites";
import { StatePill } from "./state-pill";
import { useStates } from "./states";
import { mayAct, mayOperate } from "./swarm";
import { PromoteStack } from "./updates";

const EFFECTS = {
  Stop: "The services stop and keep their named volumes and logs. Jobs continue.",
  Start: "Stopped services and exited tasks start. The running tasks stay.",
  Restart: "All tasks are replaced under their update policies, and stopped services start. Outside Compose projects, only a single replica keeps its anonymous volumes.",
};

export function NoProjects() {
  return (
    <Empty title="There are no projects yet.">
      Deploy one in the directory of its Compose file: <code>swarm compose up</code>
    </Empty>
  );
}

export function Stacks() {
  useSwarm();
  const { value: projects, error } = useProjects();
  const [text, setText] = useState("");
  return (
    <>
      <header class="head">
        <h1>Projects</h1>
        <Search label="Filter by name or site" value={text} set={setText} />
      </header>
      {error !== undefined && <p class="notice">Cannot summarize the projects: {error}</p>}
      {projects.length === 0 && <NoProjects />}
      <ProjectCards of={projects} text={text} />
    </>
  );
}

function SwitchButton({ stack, verb }: { stack: string; verb: keyof typeof EFFECTS }) {
  const confirm = (): void =>
    ask({
      title: `${verb} ${stack}?`,
      body: <p>{EFFECTS[verb]}</p>,
      button: verb,
      destroys: verb === "Stop",
      request: () => ({ path: `stacks/${encodeURIComponent(stack)}/${verb.toLowerCase()}` }),
    });
  return <button onClick={confirm}>{verb}</button>;
}

function Actions({ of: { Name: stack } }: { of: Project }) {
  const state = useStates().stacks.get(stack)?.State;
  return (
    <div class="buttons">
      {servicesOf(stack).some((each) => each.UpdateStatus?.Canary) && <PromoteStack stack={stack} />}
      {state !== "running" && <SwitchButton stack={stack} verb="Start" />}
      {state !== "stopped" && <SwitchButton stack={stack} verb="Stop" />}
      {state !== "stopped" && <SwitchButton stack={stack} verb="Restart" />}
      <button onClick={() => rollBack(stack)}>Roll back</button>
      {mayAct("admin") && <RestoreData stack={stack} />}
    </div>
  );
}

function Summary({ of }: { of: Project }) {
  const sites = of.Sites?.map((site) => <Site key={site.Name} of={site} />);
  return (
    <Facts
      of={[
        ["Sites", sites ? <div class="sites">{sites}</div> : <span class="dim">none</span>],
        ["Last deploy", <LastDeploy stack={of.Name} />],
        ["Last backup", <BackupAge of={of} />],
      ]}
    />
  );
}

export function StackPage({ stack, tab = "services" }: { stack: string; tab?: string }) {
  useSwarm();
  const state = useStates().stacks.get(stack);
  const project = useProjects().value.find(({ Name }) => Name === stack);
  if (!project) return <Missing kind="project" name={stack} list="stacks" />;
  const services = servicesOf(stack);
  return (
    <>
      <header class="head">
        <h1>{stack}</h1>
        <StatePill of={state} />
        {mayOperate(stack) && <Actions of={project} />}
      </header>
      <ObjectProblems of={state} />
      <Summary of={project} />
      <Tabs
        label={`About ${stack}`}
        page={`stacks/${encodeURIComponent(stack)}`}
        of={{ services: "Services and revisions", logs: "Logs" }}
        current={tab}
      />
      {tab !== "logs" ? (
        <>
          <ServiceTable of={services} />
          <h2 class="next">Revisions</h2>
          <Revisions stack={stack} />
        </>
      ) : mayOperate(stack) ? (
        <Logs key={services.map(({ ID }) => ID).join()} source={logOfProject(stack, services)} />
      ) : (
        <p class="dim">Only administrators and the project's deployers can read these logs.</p>
      )}
    </>
  );
}
