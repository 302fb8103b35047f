import { Empty, Link, useSwarm } from "./parts";
import { LastDeploy } from "./progress";
import { Revisions } from "./revisions";
import { ServiceTable } from "./services";
import { mayOperate, swarm } from "./swarm";
import { Table } from "./table";
import type { Service } from "./types";
import { PromoteStack } from "./updates";
import { alphabetic, byName, stackOf } from "./words";

const servicesOf = (stack: string): Service[] =>
  [...swarm.services.values()].filter((each) => stackOf(each.Spec.Labels) === stack).sort(byName);

export function Stacks() {
  const { services } = useSwarm();
  const stacks = new Set([...services.values()].map((each) => stackOf(each.Spec.Labels)));
  stacks.delete("");
  return (
    <>
      <h1>Stacks</h1>
      {stacks.size === 0 && (
        <Empty title="There are no stacks.">
          Deploy a Compose file: <code>swarm stack deploy -c compose.yaml shop</code>
        </Empty>
      )}
      <Table
        label="Stacks"
        layout="stack-row"
        columns={[
          ["Name", (stack) => stack],
          ["Services", (stack) => servicesOf(stack).length],
          ["Last deploy"],
        ]}
        of={[...stacks].sort(alphabetic)}
        id={(stack) => stack}
        row={(stack) => (
          <div class="row stack-row">
            <Link to={`stacks/${encodeURIComponent(stack)}`}>{stack}</Link>
            <span>{servicesOf(stack).length}</span>
            <div>
              <LastDeploy stack={stack} />
            </div>
          </div>
        )}
      />
    </>
  );
}

export function StackPage({ stack }: { stack: string }) {
  useSwarm();
  const services = servicesOf(stack);
  return (
    <>
      <header class="head">
        <h1>{stack}</h1>
        {mayOperate(stack) && services.some((each) => each.UpdateStatus?.Canary) && (
          <div class="buttons">
            <PromoteStack stack={stack} />
          </div>
        )}
      </header>
      <LastDeploy stack={stack} />
      <h2 class="next">Services</h2>
      {services.length === 0 && <Empty title="This stack has no services." />}
      <ServiceTable of={services} />
      <h2 class="next">Revisions</h2>
      <Revisions stack={stack} />
    </>
  );
}
