// Compares what dialogs show with what their actions do, also during an election. Prints a line a step.
'use strict';
const assert = require('node:assert');
const { execFileSync } = require('node:child_process');
const { existsSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { accessible, launch } = require('./browser');

const [link, records, program, poweredOff] = process.argv.slice(2);
const home = new URL('/', link).href;
const LIMIT_MS = 120_000;
const POLL_MS = 250;

const swarm = (...words) => execFileSync(program, words, { encoding: 'utf8', stdio: 'pipe' }).trim();
const inspect = (kind, name) => JSON.parse(swarm(kind, 'inspect', name))[0];
const button = (within, name) => within.getByRole('button', { name, exact: true });

const complaints = [];
let context;
let page;

const dialog = (tab = page) => tab.getByRole('dialog');
const shows = (text) => dialog().getByText(text).first().waitFor();
const api = (path) => page.evaluate(async (url) => (await fetch(url, { headers: { 'X-Swarm-Dashboard': '1' } })).json(), `/api/${path}`);
const create = (name, ...more) => swarm('service', 'create', '-q', '--name', name, '--no-resolve-image', '--stop-grace-period=1s', ...more);
const replicasOf = (name) => inspect('service', name).Spec.Mode.Replicated.Replicas;

async function until(what, holds) {
  for (const end = Date.now() + LIMIT_MS; !(await holds()); await sleep(POLL_MS)) {
    assert.ok(Date.now() < end, `timed out: ${what}`);
  }
}

async function newTab() {
  const tab = await context.newPage();
  tab.on('pageerror', (error) => complaints.push(error.message));
  return tab;
}

/** Opens an object's page, and presses one of its buttons. */
async function ask(kind, name, action, tab = page) {
  await tab.goto(`${home}#/${kind}s/${inspect(kind, name).ID}`);
  await tab.getByRole('heading', { name, level: 1 }).waitFor();
  await button(tab.locator('.head'), action).click();
}

async function confirm(name) {
  await button(dialog(), name).click();
  await dialog().waitFor({ state: 'hidden' });
}

/** Holds back the next request to `path` that is no read. `route` resolves when that request is sent. */
async function hold(path) {
  const { promise, resolve } = Promise.withResolvers();
  let isTaken = false;
  await page.route(path, (route) => {
    if (isTaken || route.request().method() === 'GET') return route.fallback();
    isTaken = true;
    return resolve(route);
  });
  return { route: promise };
}

function databaseNode() {
  const tasks = swarm('service', 'ps', '--filter=desired-state=running', '--format={{.Node}} {{.CurrentState}}', 'db');
  return /^(\w+) Running/.exec(tasks)?.[1];
}

const rows = () => swarm('exec', 'db', 'sh', '-c', 'cat /data/rows 2>/dev/null; true');

/** Returns the node to which the dialog says that the database moves. */
async function shownDestination() {
  const move = dialog().getByText(/^db\.1 moves from/);
  return / to (\w+)/.exec(await move.textContent())[1];
}

async function drainMovesTheVolumeToTheNodeLastShown() {
  create('db', '--update-monitor=1s', '--mount=src=data,dst=/data', 'busybox:latest', 'sleep', '100000');
  swarm('exec', 'db', 'sh', '-c', 'echo first >/data/rows');
  const source = databaseNode();
  await ask('node', source, 'Drain');
  const paused = await shownDestination();
  await shows(`volume data moves from ${source} to ${paused}`);

  swarm('node', 'update', '--availability=pause', paused);
  await button(dialog(), 'Drain').click();
  await shows('The plan has changed');
  const destination = await shownDestination();
  assert.notStrictEqual(destination, paused);
  assert.strictEqual(inspect('node', source).Spec.Availability, 'active');
  await shows(`volume data moves from ${source} to ${destination}`);
  assert.doesNotMatch(await dialog().textContent(), /left behind/);
  await accessible(page, 'drain');
  await page.screenshot({ path: `${records}/drain-move.png` });

  await confirm('Drain');
  await until('the database has moved', () => databaseNode() === destination);
  assert.strictEqual(rows(), 'first');
  swarm('node', 'update', '--availability=active', paused);
}

async function drainLeavesTheVolumeBehind() {
  const source = databaseNode();
  await ask('node', source, 'Drain');
  await dialog().getByRole('combobox').selectOption({ label: 'Leave them behind' });
  await dialog().getByRole('list', { name: 'Warning: Data' }).getByText(`data is left behind on ${source}`).waitFor();
  assert.doesNotMatch(await dialog().textContent(), /volume data moves/);
  const destination = await shownDestination();
  await accessible(page, 'harmful drain');
  await page.screenshot({ path: `${records}/drain-leave.png` });

  await confirm('Drain');
  await until('the database has moved', () => databaseNode() === destination);
  assert.strictEqual(rows(), '');
  swarm('service', 'rm', 'db');
  for (const node of ['h1', 'h2', 'h3']) swarm('node', 'update', '--availability=active', node);
}

async function enterBeforeThePlanScales() {
  create('web', '--update-monitor=1s', 'busybox:latest', 'sleep', '100000');
  await ask('service', 'web', 'Scale');
  await dialog().locator('[aria-live]:not(:has-text("Asking"))').waitFor({ state: 'attached' });
  const held = await hold(/\/api\/preview\//);
  await dialog().getByLabel('Replicas').fill('2');
  await page.keyboard.press('Enter');
  await (await held.route).continue();
  await dialog().waitFor({ state: 'hidden' });
  assert.strictEqual(replicasOf('web'), 2);
}

async function refusedActionLooksDisabled() {
  await ask('service', 'web', 'Scale');
  await dialog().getByLabel('Replicas').fill('-1');
  await shows('must be a whole number');
  assert.ok(await button(dialog(), 'Scale').isDisabled());
  assert.strictEqual(await button(dialog(), 'Scale').getAttribute('class'), 'refused');
  await page.screenshot({ path: `${records}/refused.png` });
  await page.keyboard.press('Escape');
  await dialog().waitFor({ state: 'hidden' });
}

async function cancelledRequestIsRejectedAndSparesTheNextDialog() {
  await ask('service', 'web', 'Remove');
  const held = await hold(/\/api\/services\/\w+$/);
  await button(dialog(), 'Remove').click();
  const delayed = (await held.route).request();
  const withdrawn = page.waitForResponse('**/confirmations/withdraw');
  await button(dialog(), 'Cancel').click();
  await button(page.locator('.head'), 'Restart').click();
  await withdrawn;

  const status = await page.evaluate(
    async ({ url, headers }) => (await fetch(url, { method: 'DELETE', headers })).status,
    { url: delayed.url(), headers: delayed.headers() },
  );
  assert.strictEqual(status, 400);
  assert.strictEqual(replicasOf('web'), 2);
  await shows('web.1 restarts');
}

async function backClosesTheDialog() {
  assert.ok(await dialog().isVisible());
  await page.goBack();
  await dialog().waitFor({ state: 'hidden' });
}

async function demotionOfThePagesManagerIsAnnounced() {
  await ask('node', 'h1', 'Demote');
  await shows('Open the dashboard of another manager (h2, h3)');
  await shows('2 managers');
  await page.screenshot({ path: `${records}/demote.png` });
  await button(dialog(), 'Cancel').click();
  await ask('node', 'h2', 'Demote');
  await shows('2 managers');
  assert.doesNotMatch(await dialog().textContent(), /This page/);
  await button(dialog(), 'Cancel').click();
}

/** One job's run is applied before the election, but its response is lost. The other is confirmed during it. */
async function electionNeitherDoublesNorLosesARun() {
  const jobs = ['answer-lost', 'not-sent'];
  for (const job of jobs) {
    create(job, '--mode=replicated-job', '--schedule=@yearly', '--constraint=node.hostname==h1', 'busybox:latest', 'true');
  }
  const other = await newTab();
  await ask('service', 'not-sent', 'Run now', other);
  await dialog(other).getByText('Starts run 1').waitFor();
  await ask('service', 'answer-lost', 'Run now');
  const held = await hold(/\/api\/services\/\w+\/runs$/);
  await button(dialog(), 'Run').click();
  const route = await held.route;
  assert.strictEqual((await route.fetch()).status(), 201);

  assert.ok(inspect('node', 'h3').ManagerStatus.Leader);
  const ids = jobs.map((job) => inspect('service', job).ID);
  console.log('cue: the leader loses power');
  await until('the leader is off', () => existsSync(poweredOff));
  await Promise.all([route.abort(), button(dialog(other), 'Run').click()]);
  await Promise.all([page, other].map((tab) => dialog(tab).waitFor({ state: 'hidden' })));
  for (const id of ids) assert.strictEqual((await api(`services/${id}/runs`)).Runs.length, 1);
}

const STEPS = [
  drainMovesTheVolumeToTheNodeLastShown,
  drainLeavesTheVolumeBehind,
  enterBeforeThePlanScales,
  refusedActionLooksDisabled,
  cancelledRequestIsRejectedAndSparesTheNextDialog,
  backClosesTheDialog,
  demotionOfThePagesManagerIsAnnounced,
  electionNeitherDoublesNorLosesARun,
];

async function run() {
  const browser = await launch();
  context = await browser.newContext();
  context.setDefaultTimeout(LIMIT_MS);
  page = await newTab();
  await page.goto(link);
  await page.waitForURL(home);
  for (const step of STEPS) {
    console.log(step.name);
    await step();
  }
  await browser.close();
  assert.deepStrictEqual(complaints, []);
}

run().catch(async (failure) => {
  console.log(failure);
  await page?.screenshot({ path: `${records}/failure.png` }).catch(() => {});
  process.exit(1);
});
