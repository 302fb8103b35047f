// Watches the pages of a project, its database and its node while that node is partitioned. Prints a cue for the partition.
'use strict';
const assert = require('node:assert');
const { execFileSync } = require('node:child_process');
const { accessible, launch } = require('./browser');

const [home, records, program] = process.argv.slice(2);
const LIMIT_MS = 120_000;

const swarm = (...words) => execFileSync(program, words, { encoding: 'utf8', stdio: 'pipe' }).trim();
const idOf = (kind, name) => swarm(kind, 'inspect', '--format', '{{.ID}}', name);
const listed = (kind, format) => swarm(kind, 'ls', '--format', format);

const STATE = '.head .pill, .head .tally';
const stateIs = (page, state) => page.locator(STATE, { hasText: state }).waitFor();
const problems = (page) => page.getByRole('region', { name: 'Problems' });

async function signIn(browser) {
  const context = await browser.newContext({ ignoreHTTPSErrors: true, viewport: { width: 1280, height: 800 } });
  context.setDefaultTimeout(LIMIT_MS);
  const page = await context.newPage();
  await page.goto(home);
  await page.getByLabel('Sign in with the file').setInputFiles(`${process.env.HOME}/admin.pem`);
  await page.getByRole('heading', { name: 'Projects' }).waitFor();
  return page;
}

async function open(first, route) {
  const page = await first.context().newPage();
  await page.goto(`${home}#/${route}`);
  return page;
}

async function showOutage({ overview, project, service, node }) {
  await stateIs(node, 'down');
  await problems(node).getByText('Remedy: start its daemon').waitFor();
  await node.locator('.task-row').getByText('unreachable', { exact: true }).waitFor();
  await stateIs(service, '0/1 down');
  await stateIs(project, 'down');
  await problems(project).getByText('shop_db').first().waitFor();
  await overview.locator('.health .bad', { hasText: 'Projects' }).getByText('1 down').waitFor();
  assert.strictEqual(await overview.locator('.cells .cell.running').count(), 0);
  assert.strictEqual(listed('service', '{{.State}}'), 'down');
  assert.strictEqual(listed('stack', '{{.State}}'), 'down');
  assert.match(listed('node', '{{.Hostname}} {{.State}}'), /^worker1 down$/m);
}

/** The database does not stop again, so it must run by the time that a page has been green. */
async function neverGreenBeforeTheDatabaseRuns(pages) {
  const deadline = Date.now() + LIMIT_MS;
  for (;;) {
    const green = await Promise.all(pages.map((page) => page.locator('.head .cell.running').count()));
    const replicas = listed('service', '{{.Replicas}}');
    if (green.some(Boolean)) assert.strictEqual(replicas, '1/1');
    if (green.every(Boolean)) return;
    assert.ok(Date.now() < deadline, swarm('service', 'ps', '--no-trunc', 'shop_db'));
  }
}

async function run(browser) {
  const overview = await signIn(browser);
  const project = await open(overview, 'stacks/shop');
  const service = await open(overview, `services/${idOf('service', 'shop_db')}`);
  const node = await open(overview, `nodes/${idOf('node', 'worker1')}`);
  const pages = { overview, project, service, node };
  await stateIs(project, 'running');
  await stateIs(service, '1/1 running');
  await stateIs(node, 'ready');

  console.log('cue: partition');
  await showOutage(pages);
  for (const [name, page] of Object.entries(pages)) {
    await page.screenshot({ path: `${records}/${name}.png` });
    await accessible(page, name);
  }

  swarm('node', 'update', '--availability', 'active', 'worker2');
  await neverGreenBeforeTheDatabaseRuns([project, service]);
  await service.locator('.task-row', { hasText: 'worker2' }).locator('.cell.running').waitFor();
  await stateIs(node, 'down');
}

launch()
  .then((browser) => run(browser).finally(() => browser.close()))
  .catch((failure) => {
    console.error(failure);
    process.exitCode = 1;
  });
