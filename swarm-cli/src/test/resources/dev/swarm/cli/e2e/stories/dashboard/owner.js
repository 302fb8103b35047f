// Does each action as an admin, with the keyboard alone, and is then refused as a viewer. Prints a line a step.
'use strict';
const assert = require('node:assert');
const { execFileSync, spawnSync } = require('node:child_process');
const { mkdirSync, writeFileSync } = require('node:fs');
const { accessible, launch } = require('./browser');
const projects = require('./projects');

const [home, records, program, worker, address] = process.argv.slice(2);
const files = process.env.HOME;
const { LONG, LONG_DOMAIN, HOSTILE } = projects;
const DESKTOP = { width: 1280, height: 800 };
const PHONE = { width: 390, height: 800 };
const LIMIT_MS = 120_000;
const TABS_MAX = 200;

/** Of the password "secret". */
process.env.STAFF = 'ann:$2a$04$5aAgsBpmAlAhr3SMKzetfeLfZKKWwkJhILyR1LqPx6Wh4FPD0pWu6';

const swarm = (...words) => execFileSync(program, words, { encoding: 'utf8', stdio: 'pipe' }).trim();
const inspect = (kind, name) => JSON.parse(swarm(kind, 'inspect', name))[0];
const button = (within, name) => within.getByRole('button', { name, exact: true });

/** The admin's requests that change something or preview a change. */
const sent = [];
const complaints = [];
let browser;
let page;

function deploy(name, project, ...flags) {
  mkdirSync(`${files}/${name}`, { recursive: true });
  writeFileSync(`${files}/${name}/compose.yaml`, JSON.stringify(project));
  swarm('compose', '-f', `${files}/${name}/compose.yaml`, 'up', ...flags);
}

async function signIn(role) {
  page = await browser.newPage({ ignoreHTTPSErrors: true, viewport: DESKTOP });
  page.setDefaultTimeout(LIMIT_MS);
  page.on('pageerror', (error) => complaints.push(error.message));
  page.on('console', (line) => /Content Security|Trusted/.test(line.text()) && complaints.push(line.text()));
  await page.goto(home);
  await page.getByLabel('Sign in with the file').setInputFiles(`${files}/${role}.pem`);
  await page.getByRole('heading', { name: 'Projects' }).waitFor();
}

const main = () => page.getByRole('main');
const dialog = () => page.getByRole('dialog');
const go = (route) => page.goto(`${home}#/${route}`);
const shows = (text, within = main()) => within.getByText(text).first().waitFor();
const stateIs = (state) => page.locator('.head .pill').getByText(state, { exact: true }).waitFor();
const tallyIs = (text) => page.locator('.head .tally', { hasText: text }).waitFor();

async function open(kind, name, tab = '') {
  await go(`${kind}s/${inspect(kind, name).ID}/${tab}`);
  await page.getByRole('heading', { name, level: 1 }).waitFor();
}

async function tabTo(target) {
  const element = await target.elementHandle();
  for (let tabs = 0; !(await element.evaluate((each) => each === document.activeElement)); tabs++) {
    assert.ok(tabs < TABS_MAX, `the keyboard does not reach ${target}`);
    await page.keyboard.press('Tab');
  }
}

async function press(target) {
  await target.and(page.locator(':not([aria-disabled=true])')).waitFor();
  await tabTo(target);
  await page.keyboard.press('Enter');
}

async function type(field, text) {
  await tabTo(field);
  await page.keyboard.press('Control+A');
  await page.keyboard.type(text);
}

async function confirm(name) {
  await press(button(dialog(), name));
  await page.locator('dialog:not([open]), dialog [role=alert]:visible').first().waitFor({ state: 'attached' });
  assert.ok(await dialog().isHidden(), await page.locator('dialog').textContent());
}

async function act(name, confirmation = name, within = main()) {
  await press(button(within, name));
  await confirm(confirmation);
}

/** Takes a picture at both widths, and checks that nothing scrolls sideways or is inaccessible. */
async function check(name) {
  for (const [size, colorScheme] of [[PHONE, 'dark'], [DESKTOP, 'light']]) {
    await page.setViewportSize(size);
    await page.emulateMedia({ colorScheme });
    await accessible(page, `${name} at ${size.width}`);
    await page.screenshot({ path: `${records}/${name}-${size.width}.png`, fullPage: await dialog().isHidden() });
    const wide = await page.evaluate(() =>
      [...document.querySelectorAll('html, dialog')].some((each) => each.scrollWidth > each.clientWidth),
    );
    assert.ok(!wide, `${name} scrolls sideways at ${size.width}`);
  }
}

async function deploys() {
  deploy('blog', projects.blog(), '-d');
  deploy('shop', projects.shop(1));
  deploy('shop', projects.shop(2));
  swarm('exec', 'shop_db', 'sh', '-c', 'echo saved >/data/row');
}

async function backsUp() {
  await go('backups');
  const history = main().getByRole('list', { name: 'Backups', exact: true }).getByRole('listitem');
  await history.first().waitFor();
  const before = await history.count();
  await act('Back up now', 'Back up');
  await history.nth(before).waitFor();
  await shows('Backup succeeded');
}

async function overviewLeadsWithProjects() {
  await go('');
  const shop = main().getByRole('list', { name: 'Projects' }).getByRole('listitem').filter({ hasText: 'shop.' });
  await shop.getByText('running', { exact: true }).waitFor();
  await shop.locator('a[href="https://shop.example.test/"]').waitFor();
  await shows(/Last deploy(now|\d+ \w+ ago)Last backup(now|\d+ \w+ ago)/, shop);
  await shows('all served');
  await page.screenshot({ path: `${records}/readme.png` });
}

async function restores() {
  swarm('exec', 'shop_db', 'sh', '-c', 'echo damaged >/data/row');
  await go('backups');
  await press(button(main().getByRole('group', { name: 'Backups of shop_data', exact: true }), 'Restore'));
  await shows(/Restoring volume shop_data on node manager from the backup of/, dialog());
  await check('restore');
  await confirm('Restore');
  await shows('Restore succeeded');
  await open('service', 'shop_db');
  await tallyIs('1/1');
  assert.strictEqual(swarm('exec', 'shop_db', 'cat', '/data/row'), 'saved');
}

async function restoresAProject() {
  swarm('exec', 'shop_db', 'sh', '-c', 'echo damaged >/data/row');
  const task = () => swarm('service', 'ps', '--quiet', '--filter', 'desired-state=running', 'shop_db');
  const before = task();
  await go('stacks/shop');
  await act('Restore data', 'Restore');
  await shows('Restore in progress');
  await shows('Restore succeeded');
  await open('service', 'shop_db');
  await tallyIs('1/1');
  assert.notStrictEqual(task(), before);
  assert.strictEqual(swarm('exec', 'shop_db', 'cat', '/data/row'), 'saved');
}

async function projectLogsAreCombined() {
  await go('stacks/shop/logs');
  const log = main().getByRole('log');
  await shows('db.1 checkpoint complete', log);
  await shows('mailer.1 mail sent', log);
  await type(main().getByLabel('Search the log'), 'mail');
  await log.getByText('checkpoint').first().waitFor({ state: 'detached' });
  await shows('mail sent', log);
}

async function projectRollsBackWithItsDifferences() {
  await go('stacks/shop');
  await press(button(main(), 'Roll back'));
  await shows('ContainerSpec.Env[VERSION]: (hidden)', dialog());
  await shows('ContainerSpec.Env[DB_PASSWORD]: (hidden)', dialog());
  assert.doesNotMatch(await dialog().textContent(), /hunter/);
  await check('rollback');
  await press(button(dialog(), 'Show values'));
  await shows('ContainerSpec.Env[VERSION]: 2 -> 1', dialog());
  await confirm('Roll back');
  await shows('Rollback succeeded');
  assert.ok(inspect('service', 'shop_db').Spec.TaskTemplate.ContainerSpec.Env.includes('VERSION=1'));
}

async function cancelledActionIsNotSentWhenTheLeaderReturns() {
  await go('stacks/shop');
  await press(button(main(), 'Stop'));
  await shows('will be stopped', dialog());
  const noLeader = (route) => route.fulfill({ status: 503, json: { message: 'The swarm has no leader.' } });
  await page.route('**/api/stacks/shop/stop', noLeader);
  const refused = page.waitForResponse('**/api/stacks/shop/stop');
  await press(button(dialog(), 'Stop'));
  await refused;
  const withdrawn = page.waitForResponse('**/confirmations/withdraw');
  await press(button(dialog(), 'Cancel'));
  await page.unroute('**/api/stacks/shop/stop', noLeader);
  assert.deepStrictEqual(await (await withdrawn).json(), { AlreadyApplied: false });
  await dialog().waitFor({ state: 'hidden' });
  assert.strictEqual(inspect('service', 'shop_db').Spec.Labels['swarm.compose.stopped'], undefined);
}

async function silentLeaderMarksThePageAsStale() {
  const noLeader = (route) => route.fulfill({ status: 503, json: { message: 'The swarm has no leader.' } });
  await page.route('**/api/nodes?*', noLeader);
  await shows('Showing the last known state. The swarm has no leader.', page);
  await page.unroute('**/api/nodes?*', noLeader);
  await shows('connected to', page);
}

async function projectStopsStartsAndRestarts() {
  await go('stacks/shop');
  await act('Stop');
  await stateIs('stopped');
  await page.locator('.service-row .tally', { hasText: 'stopped' }).first().waitFor();
  assert.strictEqual(inspect('service', 'shop_db').Spec.Labels['swarm.compose.stopped'], '1');
  await act('Start');
  await stateIs('running');
  const forced = () => inspect('service', 'shop_db').Spec.TaskTemplate.ForceUpdate;
  const before = forced();
  // The database's only replica stops first. The web service starts first, so the project is not down.
  const [state] = await Promise.all([projectStateWhileDown('shop_db'), act('Restart')]);
  assert.strictEqual(state, 'degraded');
  assert.strictEqual(forced(), before + 1);
  await stateIs('running');
  await open('service', 'shop_db');
  await page.locator('.task-row:not(.over) .cell.running').waitFor();
}

/** Waits until a project's page shows a service as down, and returns the project's state at that moment. */
async function projectStateWhileDown(service) {
  const state = await page.waitForFunction((name) => {
    const tally = document.querySelector(`.service-row:has(a[title="${name}"]) .tally`);
    return tally?.textContent === '0/1 down' && document.querySelector('.head .pill').textContent;
  }, service);
  return state.jsonValue();
}

async function scalingIsRefusedAsTheCommandIs() {
  await open('service', 'shop_db');
  await press(button(main(), 'Scale'));
  await type(dialog().getByLabel('Replicas'), '2');
  await shows('corrupts a database', dialog());
  const { status, stderr } = spawnSync(program, ['service', 'scale', '-d', 'shop_db=2'], { encoding: 'utf8' });
  assert.notStrictEqual(status, 0);
  assert.match(stderr, /corrupts a database/);
  await check('scale');

  await type(dialog().getByLabel('Replicas'), '0');
  await shows('Replicas: 1 -> 0', dialog());
  // A command changes the service, so the dialog must not send its old plan.
  swarm('service', 'update', '-d', '--replicas=2', '--multiple-writers', 'shop_db');
  await press(button(dialog(), 'Scale'));
  await shows('The plan has changed', dialog());
  await tallyIs('2/2');
  await type(dialog().getByLabel('Replicas'), '1');
  await shows('Replicas: 2 -> 1', dialog());
  await confirm('Scale');
  await tallyIs('1/1');
}

async function secretsAreHidden() {
  await open('service', 'shop_db', 'spec');
  await shows('DB_PASSWORD=(hidden)');
  await press(button(main(), 'JSON'));
  await shows('"DB_PASSWORD=(hidden)"');
  assert.doesNotMatch(await main().textContent(), /hunter/);
  await press(button(main(), 'Show values'));
  await shows('DB_PASSWORD=hunter1');

  await go('secrets');
  await shows('shop_staff');
  assert.strictEqual(await main().getByText(/^swarm-proxy-/).count(), 0);
  await press(main().getByRole('button', { name: "Show the proxy's" }));
  await shows(/^swarm-proxy-/);

  await open('service', 'swarm-proxy');
  assert.deepStrictEqual(await page.locator('.head button').allTextContents(), ['Restart']);
}

async function domainsShowOptionsAndRenew() {
  await go('domains');
  for (const option of ['password', 'allow 192.0.2.0/24', 'redirect to shop.example.test', 'access-log']) {
    await shows(option);
  }
  await press(main().getByRole('link', { name: 'shop.example.test', exact: true }));
  await stateIs('serving');
  for (const site of ['www.example.test', 'shop.example.test']) {
    execFileSync('curl', ['-sk', '--noproxy', '*', '--connect-to', `::${address}:`, `https://${site}/from-${site}`]);
  }
  await shows(/404\s+GET\s+\/from-shop/, main().getByRole('log'));
  assert.doesNotMatch(await main().getByRole('log').textContent(), /from-www/);
  await check('domain');
  const expiry = main().locator('.facts > div', { hasText: 'Certificate expires' });
  const before = await expiry.textContent();
  await act('Renew certificate', 'Renew');
  await expiry.filter({ hasNotText: before }).waitFor();
}

async function domainShowsAMaintenancePage() {
  const visit = () =>
    execFileSync('curl', ['-sk', '--noproxy', '*', '--connect-to', `::${address}:`, 'https://shop.example.test/'], { encoding: 'utf8' });
  const awaitPage = async (shown) => {
    for (let tries = 0; visit().includes('Back at noon') !== shown; tries++) {
      assert.ok(tries < 240, visit());
      await page.waitForTimeout(500);
    }
  };
  await press(button(main(), 'Start maintenance'));
  await type(dialog().getByLabel('Message'), 'Back at noon');
  await press(button(dialog(), 'Review'));
  await check('maintenance');
  await confirm('Show page');
  await shows('Visitors get the maintenance page: Back at noon');
  await awaitPage(true);
  await act('End maintenance');
  await awaitPage(false);
  await stateIs('serving');
}

async function servicesChange() {
  const create = (name, ...more) =>
    swarm('service', 'create', '-q', '--name', name, '--no-resolve-image', '--stop-grace-period=1s', ...more);
  create('cache', '--update-monitor=1s', '--rollback-monitor=1s', 'busybox:latest', 'sleep', '100000');
  await open('service', 'cache');
  await press(button(main(), 'Restart'));
  await shows(/^cache\.1 (restarts|moves)/, dialog());
  await confirm('Restart');
  await page.locator('.task-row.over').waitFor();
  await tallyIs('1/1');

  await press(button(main(), 'Update image'));
  await type(dialog().getByLabel('Image'), 'busybox:other');
  await press(button(dialog(), 'Review'));
  await shows('Image: busybox:latest -> busybox:other', dialog());
  await shows('the registry is unreachable', dialog());
  await confirm('Update');
  await shows('update completed');
  await press(button(main(), 'Roll back'));
  await shows('Image: busybox:other -> busybox:latest', dialog());
  await confirm('Roll back');
  await shows('rollback completed');

  swarm('service', 'update', '-d', '--update-monitor=10m', '--env-add=A=1', 'cache');
  await act('Pause update', 'Pause');
  await act('Resume update', 'Resume');
  await button(main(), 'Pause update').waitFor();
  await act('Remove');
  await page.getByRole('heading', { name: 'Services', level: 1 }).waitFor();
  assert.doesNotMatch(swarm('service', 'ls'), /cache/);

  create('once', '--mode=replicated-job', 'busybox:latest', 'true');
  await open('service', 'once');
  await act('Run again', 'Run');
  await page.locator('.task-row.over').nth(1).waitFor();
  await open('service', 'shop_report');
  await act('Run now', 'Run');
  await shows('succeeded');
  await act('Suspend');
  await act('Resume');
}

async function canariesArePromotedOrCancelled() {
  const canary = (version) => deploy('news', projects.news(version), '-d');
  deploy('news', projects.news(1));
  for (const [version, route] of [[2, 'stacks/news'], [3, `services/${inspect('service', 'news_web').ID}`]]) {
    canary(version);
    await go('stacks/news');
    await shows('canary');
    await page.locator('.service-row .tally', { hasText: '2/2' }).waitFor();
    await go(route);
    await act('Promote');
    await go('stacks/news');
    await shows('Deploy succeeded');
  }
  canary(4);
  await press(button(main(), 'Cancel deploy'));
  await tabTo(dialog().getByRole('combobox'));
  await page.keyboard.press('ArrowDown');
  await shows('will be updated', dialog());
  await confirm('Cancel the deploy');
  await shows('Rollback succeeded');
}

async function nodesAndVolumesChange() {
  const mount = ['--mount', 'src=files,dst=/files', '--stop-grace-period=1s', '--no-resolve-image'];
  await open('node', worker);
  await act('Pause');
  swarm('service', 'create', '-q', '--name=files', '--update-monitor=1s', ...mount, 'busybox:latest', 'sleep', '100000');
  await act('Activate');

  await go('volumes');
  const copy = (node) => main().getByRole('group', { name: `files on ${node}`, exact: true });
  await press(button(copy('manager'), 'Move'));
  await shows(`Moves files from node manager to node ${worker}.`, dialog());
  await shows(`files.1 moves from manager to ${worker}`, dialog());
  await check('move');
  await confirm('Move');
  await shows(`moved to ${worker}`);
  assert.strictEqual(await button(main(), 'Resolve').count(), 0);
  await act('Remove', 'Remove', copy('manager'));
  await copy('manager').waitFor({ state: 'detached' });
  await press(button(main(), 'Measure sizes'));
  await shows(/local driver, \d/);

  await open('node', worker);
  await press(button(main(), 'Drain'));
  await shows(`files.1 moves from ${worker} to manager`, dialog());
  await check('drain');
  await tabTo(dialog().getByRole('combobox'));
  await page.keyboard.press('ArrowDown');
  await shows('is left behind', dialog());
  await page.keyboard.press('ArrowUp');
  await dialog().getByText('is left behind').waitFor({ state: 'detached' });
  await confirm('Drain');
  await go('volumes');
  await shows('moved to manager');
  assert.strictEqual(await main().getByText(`moved to ${worker}`).count(), 0);
  await open('node', worker);
  await act('Activate');
  await act('Promote');
  await page.locator('.head').getByText('manager', { exact: true }).waitFor();
  await act('Demote');
  await button(main(), 'Promote').waitFor();
}

async function clusterVolumeShowsItsAttachment() {
  swarm('volume', 'create', '--driver=disks', '--type=mount', 'ledger');
  const mount = ['--mount', 'type=cluster,src=ledger,dst=/data', '--stop-grace-period=1s', '--no-resolve-image'];
  swarm('service', 'create', '-q', '--name=ledger', '--update-monitor=1s', ...mount, 'busybox:latest', 'sleep', '100000');
  await go('volumes');
  const row = main().locator('.cluster-volume-row', { hasText: 'ledger' });
  await shows('one node, sharing: none', row);
  await shows('manager published', row);
}

async function graphsGrow() {
  for (const [kind, name] of [['service', 'shop_db'], ['node', 'manager']]) {
    await open(kind, name);
    await main().getByRole('img', { name: /^CPU of the tasks, in cores: [3-9] samples/ }).waitFor();
    await main().getByRole('img', { name: /^Memory of the tasks: [3-9] samples, at most [1-9]/ }).waitFor();
    await check(kind);
  }
}

async function failuresShowOnTheOverview() {
  mkdirSync(`${files}/host-files`, { recursive: true });
  deploy(LONG, projects.broken(`${files}/host-files`), '-d');
  await go('');
  await main().locator('.health .bad', { hasText: 'Sites' }).getByText('1 failed').waitFor();
  const first = main().getByRole('list', { name: 'Projects' }).getByRole('listitem').first();
  await shows(LONG, first);
  await press(main().getByRole('region', { name: 'Problems' }).getByRole('link', { name: LONG_DOMAIN }));
  await page.getByRole('heading', { name: LONG_DOMAIN, level: 1 }).waitFor();
  await shows('the CA says');
  await shows('header.X-Note=(hidden)');
  assert.strictEqual(await main().getByText(HOSTILE).count(), 0);
}

/** Answers the request for the cluster volumes with long names and a driver's errors. */
async function replayClusterVolumes() {
  const Spec = { Group: 'databases', AccessMode: { Scope: 'multi', Sharing: 'all' }, Availability: 'active' };
  const PublishStatus = [
    { NodeID: inspect('node', 'manager').ID, State: 'published' },
    { NodeID: inspect('node', worker).ID, State: 'pending-publish', Message: `rpc error: ${'x'.repeat(200)}` },
  ];
  const Volumes = [
    { Name: `${LONG}_media`, Driver: 'example/csi', ClusterVolume: { Spec, Info: { CapacityBytes: 2 ** 34 }, PublishStatus } },
    { Name: 'new', Driver: 'example/csi', ClusterVolume: { Spec, Error: HOSTILE } },
  ];
  await page.route('**/api/volumes?cluster=1', (route) => route.fulfill({ json: { Volumes } }));
}

/** Each page's name, its route, and a text that shows that it has loaded. */
function pages() {
  const indexer = `services/${inspect('service', `${LONG}_search-indexer`).ID}`;
  return [
    ['overview', '', 'DomainFailed'],
    ['projects', 'stacks', 'degraded'],
    ['project', 'stacks/shop', 'rollback to'],
    ['project-logs', 'stacks/shop/logs', /checkpoint complete|can read these logs/],
    ['project-broken', `stacks/${LONG}`, 'is not served'],
    ['domains', 'domains', 'the CA says'],
    ['domain-broken', `domains/${LONG_DOMAIN}`, 'the CA says'],
    ['backups', 'backups', 'host-files'],
    ['services', 'services', 'built-in'],
    ['service-broken', indexer, 'no suitable node'],
    ['spec', `${indexer}/spec`, 'Placement'],
    ['proxy', `services/${inspect('service', 'swarm-proxy').ID}`, 'built-in HTTPS proxy'],
    ['nodes', 'nodes', 'CPU used'],
    ['node-long', `nodes/${inspect('node', worker).ID}`, 'CPU used'],
    ['volumes', 'volumes', 'pending publish'],
    ['networks', 'networks', 'shop_default'],
    ['secrets', 'secrets', 'shop_staff'],
    ['configs', 'configs', 'There are no configs'],
    ['events', 'events', 'service/'],
  ];
}

async function everyPageFits() {
  await replayClusterVolumes();
  for (const [name, route, text] of pages()) {
    await go(route);
    await shows(text);
    await check(name);
  }
  await go('volumes');
  await shows('manager published');
  await shows(HOSTILE);
  assert.strictEqual(await page.locator('main img').count(), 0);
  await page.setViewportSize(PHONE);
  await press(button(page, 'Menu'));
  await page.screenshot({ path: `${records}/menu.png` });
  await press(page.getByRole('navigation').getByRole('link', { name: 'Backups' }));
  await page.getByRole('heading', { name: 'Backups', level: 1 }).waitFor();
}

async function deployerStopsOnlyItsProject() {
  swarm('user', 'create', 'a-deployer', '--role=deployer', '--stack=blog', '-o', `${files}/deployer.pem`);
  await page.close();
  await signIn('deployer');
  await go('stacks/blog');
  await act('Stop');
  await stateIs('stopped');
  await act('Start');
  await stateIs('running');
  for (const url of ['/api/stacks/shop/stop', '/api/preview/stacks/shop/stop']) {
    assert.strictEqual(await statusOf({ method: 'POST', url }), 403, url);
  }
}

const statusOf = (request) =>
  page.evaluate(
    async ({ method, url, body }) => (await fetch(url, { method, body, headers: { 'X-Swarm-Dashboard': '1' } })).status,
    request,
  );

async function viewerIsRefused() {
  await page.close();
  await signIn('viewer');
  await replayClusterVolumes();
  for (const [name, route, text] of pages()) {
    await go(route);
    await shows(text);
    const buttons = await page.locator('main :not(.headings, .full-text) > button').allTextContents();
    assert.deepStrictEqual(buttons.filter((each) => !/^(JSON|Measure sizes|Show the proxy's)/.test(each)), [], name);
  }
  const others = [
    { method: 'POST', url: '/api/swarm/volumes/files/cancel-move', body: '{}' },
    { method: 'GET', url: '/api/stacks/shop/logs?stdout=1' },
    { method: 'GET', url: '/api/stacks/shop/logs?stdout=1&access=1' },
    { method: 'GET', url: '/api/stacks/shop/log-lines' },
  ];
  for (const request of [...sent, ...others]) {
    assert.strictEqual(await statusOf(request), 403, `${request.method} ${request.url}`);
  }
}

const STEPS = [
  deploys,
  backsUp,
  overviewLeadsWithProjects,
  restores,
  restoresAProject,
  projectLogsAreCombined,
  projectRollsBackWithItsDifferences,
  cancelledActionIsNotSentWhenTheLeaderReturns,
  silentLeaderMarksThePageAsStale,
  projectStopsStartsAndRestarts,
  scalingIsRefusedAsTheCommandIs,
  secretsAreHidden,
  domainsShowOptionsAndRenew,
  domainShowsAMaintenancePage,
  servicesChange,
  canariesArePromotedOrCancelled,
  nodesAndVolumesChange,
  clusterVolumeShowsItsAttachment,
  graphsGrow,
  failuresShowOnTheOverview,
  everyPageFits,
  deployerStopsOnlyItsProject,
  viewerIsRefused,
];

async function run() {
  browser = await launch();
  await signIn('admin');
  page.on('request', (request) => {
    if (request.method() !== 'GET') {
      sent.push({ method: request.method(), url: request.url(), body: request.postData() });
    }
  });
  for (const step of STEPS) {
    console.log(step.name);
    await step();
  }
  await browser.close();
  assert.deepStrictEqual(complaints, []);
}

run().catch(async (failure) => {
  console.log(failure);
  await page?.screenshot({ path: `${records}/failure.png`, fullPage: true }).catch(() => {});
  process.exit(1);
});
