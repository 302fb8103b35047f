// What a person sees and does on the dashboard. Prints a line a step; any surprise ends it.
'use strict';
const assert = require('node:assert');
const { accessible, launch } = require('./browser');

const [link, records, hostile] = process.argv.slice(2);
const PICTURE = { width: 1280, height: 800 };
const PHONE = { width: 390, height: 800 };

/** Far longer than anything takes, for a busy machine. */
const LIMIT_MS = 60_000;

async function main() {
  const browser = await launch();
  const page = await browser.newPage({ viewport: PICTURE, colorScheme: 'light' });
  page.setDefaultTimeout(LIMIT_MS);
  const complaints = [];
  page.on('pageerror', (error) => complaints.push(error.message));
  page.on('console', (line) => {
    if (line.type() === 'error') complaints.push(line.text());
  });

  const main_ = page.getByRole('main');
  const home = new URL('/', link).href;
  const go = (route) => page.goto(`${home}#/${route}`);
  const open = async (service) => {
    await go('services');
    await main_.getByRole('link', { name: service, exact: true }).click();
    await page.getByRole('heading', { name: service }).waitFor();
  };
  const box = (node) => main_.getByRole('article').filter({ hasText: node });
  const tally = (text) => main_.locator('.head .tally').filter({ hasText: text }).waitFor();

  await page.goto(link);
  await page.waitForURL(home);
  await main_.getByRole('heading', { name: 'Nodes' }).waitFor();
  const cookies = await page.context().cookies();
  assert.ok(cookies.every((each) => each.httpOnly && each.sameSite === 'Strict'));
  const stranger = await (await browser.newContext()).newPage();
  assert.strictEqual((await stranger.goto(link)).status(), 403);
  assert.strictEqual((await stranger.request.get(`${home}api/nodes`)).status(), 403);
  console.log('a link lets one browser in, once');

  await box('worker1').getByText('web.').first().waitFor({ state: 'attached' });
  await main_.getByText('node.labels.zone==north').first().waitFor();
  await main_.getByRole('region', { name: 'Problems' }).getByText('Remedy: Add a suitable node').waitFor();
  await main_.locator('.health .bad', { hasText: 'Services' }).getByText(/[1-9] down/).waitFor();
  const changes = await main_.locator('.feed a').allTextContents();
  for (const text of changes.filter((each) => each.endsWith(' joined'))) assert.match(text, /^(manager|worker)\d joined$/);
  console.log('the overview shows nodes and tasks');

  await open('web');
  await main_.getByRole('button', { name: 'Scale', exact: true }).click();
  await page.getByLabel('Replicas').fill('8');
  await page.getByRole('dialog').getByRole('button', { name: 'Scale' }).click();
  await tally('8/8');
  console.log('scaled up');

  await main_.getByRole('button', { name: 'Roll back' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Roll back' }).click();
  await tally('6/6');
  console.log('rolled back');

  await main_.getByRole('link', { name: 'Logs' }).click();
  const last = main_.getByRole('log').locator('div').last();
  await last.getByText('GET /page').waitFor();
  const before = await last.textContent();
  await page.waitForFunction(
    (old) => ![...document.querySelectorAll('.log div')].at(-1).textContent.includes(old),
    before,
  );
  assert.match(before, /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d /);
  await page.getByLabel('Search the log').fill('no such line');
  await main_.getByText('No line matches.').waitFor();
  console.log('logs stream');

  await open('hostile');
  await main_.getByText('x=(hidden)').waitFor();
  await main_.getByRole('link', { name: 'Spec' }).click();
  await main_.getByRole('button', { name: 'Show values' }).click();
  await main_.getByText(`x=${hostile}`).waitFor();
  await main_.getByRole('link', { name: 'Logs' }).click();
  await main_.getByRole('log').getByText(hostile).waitFor();
  await go('events');
  assert.strictEqual(await page.locator('main img').count(), 0);
  assert.notStrictEqual(await page.title(), 'taken');
  console.log('hostile text stays text');

  await open('mailer');
  await cutOffReasonOpens(page);
  console.log('a cut-off reason opens in full');

  const drainDialog = async () => {
    await go('nodes');
    await main_.getByRole('link', { name: 'worker0' }).click();
    await main_.getByRole('button', { name: 'Drain' }).click();
    await page.getByRole('dialog').getByRole('list', { name: 'Tasks', exact: true }).waitFor();
  };
  await drainDialog();
  await page
    .getByRole('list', { name: 'Warning: Tasks' })
    .getByText(/shop_till\.1 stops on worker0.*no suitable node/)
    .waitFor();
  await page.getByRole('dialog').getByText(/web\.\d moves from worker0 to \w+/).first().waitFor();
  await page.screenshot({ path: `${records}/drain.png` });
  await page.getByRole('dialog').getByRole('button', { name: 'Cancel' }).click();
  console.log('the drain dialog shows the prediction');

  const usage = async (within, reserved) => {
    await within.getByText(/\d\.\d\d CPU used/).waitFor();
    await within.getByText(/[1-9][\d.]* [kM]B used/).waitFor();
    await within.getByText(reserved).waitFor();
  };
  await go('nodes');
  await usage(main_.locator('.node-row', { hasText: 'worker0' }), /0 of \d+ CPU reserved/);
  await page.screenshot({ path: `${records}/nodes.png` });
  await open('web');
  await usage(main_, '192 MB reserved');
  console.log('usage is beside reservations');

  const revisions = main_.getByRole('list', { name: 'Revisions of shop' }).getByRole('listitem');
  const openRevisions = async () => {
    await go('stacks');
    await main_.getByRole('link', { name: 'shop', exact: true }).click();
    await revisions.first().waitFor();
  };
  await openRevisions();
  assert.strictEqual(await revisions.count(), 2);
  assert.match(await revisions.first().textContent(), /^2 .*current.*updated shop_till/);
  await page.screenshot({ path: `${records}/stacks.png` });
  console.log('a stack lists its revisions');

  await rollbackLabel(page, go);
  console.log('a rollback is labelled');

  await volumeActions(page, go, drainDialog);
  console.log('volume actions send their requests');

  for (const look of [
    { colorScheme: 'light', size: PICTURE },
    { colorScheme: 'dark', size: PHONE },
  ]) {
    await page.emulateMedia(look);
    await page.setViewportSize(look.size);
    for (const route of ['', 'services', 'nodes', 'stacks', 'networks', 'secrets', 'events']) {
      await go(route);
      await accessible(page, `${route} ${look.colorScheme}`);
    }
    await openRevisions();
    await accessible(page, `revisions ${look.colorScheme}`);
    await drainDialog();
    await accessible(page, `drain ${look.colorScheme}`);
    await page.keyboard.press('Escape');
    await go('nodes');
    await main_.getByText('CPU used').first().waitFor();
    await page.screenshot({ path: `${records}/nodes-${look.colorScheme}.png` });
    await open('web');
    await accessible(page, `service ${look.colorScheme}`);
    await main_.getByRole('button', { name: 'Remove', exact: true }).click();
    await accessible(page, `dialog ${look.colorScheme}`);
    await page.keyboard.press('Escape');
    await page.screenshot({ path: `${records}/service-${look.colorScheme}.png` });
  }
  console.log('nobody is kept out');

  await page.emulateMedia({ colorScheme: 'light' });
  await page.setViewportSize(PICTURE);
  await go('');
  console.log('cue: worker1 loses power');
  await box('worker1').getByText('down', { exact: true }).waitFor();
  await main_.getByText('worker1 went down').waitFor();
  await page.screenshot({ path: `${records}/overview.png` });
  await main_.locator('.service-row', { hasText: 'web' }).getByText('6/6').waitFor();
  assert.strictEqual(await box('worker1').locator('.cell.running').count(), 0);
  console.log('its tasks run elsewhere');

  await browser.close();
  assert.deepStrictEqual(complaints, []);
  console.log('done');
}

async function cutOffReasonOpens(page) {
  const isCutOff = (text) => text.evaluate((each) => each.scrollWidth > each.clientWidth);
  await page.setViewportSize(PHONE);
  const reason = page.locator('.task-row').getByRole('button', { name: 'node.labels.zone==north' });
  assert.ok(await isCutOff(reason));

  await reason.press('Enter');
  const popover = page.getByRole('note');
  await popover.getByText(await reason.textContent(), { exact: true }).waitFor();
  assert.ok(!(await isCutOff(popover)));
  await accessible(page, 'full text');
  await page.screenshot({ path: `${records}/full-text.png` });

  await page.keyboard.press('Escape');
  await popover.waitFor({ state: 'hidden' });
  await page.setViewportSize(PICTURE);
}

async function rollbackLabel(page, go) {
  for (const [Kind, label] of [['baseline', 'Deploy running'], ['restore', 'Rollback running']]) {
    const json = {
      Deployment: { State: 'running', Done: [{ Kind }] },
      Progress: { State: 'waiting', Message: 'service shop_till: 0 of 1 tasks are running' },
    };
    await go('nodes');
    await page.getByRole('heading', { name: 'Nodes' }).waitFor();
    await page.route('**/api/stacks/shop/deploy', (route) => route.fulfill({ json }));
    await go('stacks/shop');
    await page.getByText(label).waitFor();
  }
  await page.screenshot({ path: `${records}/rollback.png` });
  await page.unrouteAll();
}

/** This swarm has no container engine, so the browser answers the volume requests itself. */
async function volumeActions(page, go, drainDialog) {
  const copy = (Name, NodeName, State, more) => ({
    Name, NodeName, State, NodeID: `${NodeName}id`, Driver: 'local', Services: ['web'], ...more,
  });
  const Move = { DestinationNodeName: 'worker1', Message: hostile, SentBytes: 512, TotalBytes: 2048 };
  const copies = [
    copy('data', 'worker0', 'current', { Actions: ['move'] }),
    copy('data', 'worker1', 'left-behind', { Actions: ['resolve', 'remove'] }),
    copy('files', 'worker0', 'current', { Actions: ['cancel-move'], Move }),
  ];
  const Destinations = [{ NodeID: 'worker1id', Text: 'worker1' }];
  const Resolutions = [{ Text: 'The copy in use, on worker0' }, { NodeID: 'worker1id', Text: 'The copy on worker1' }];
  const Problem = {
    Kind: 'VolumeDataMissing',
    Object: 'volume/data',
    Severity: 'critical',
    Since: new Date().toISOString(),
    Summary: 'volume data: a task of web started on node worker0 without its earlier data',
    Remedy: "to accept that, run 'swarm volume resolve data'",
  };
  let Problems = [{ Problem, Actions: [{ Kind: 'resolve-volume', Target: 'data' }] }];
  await page.route(/\/api\/preview\/(swarm\/volumes|nodes\/\w+\/drain)/, (route) =>
    route.fulfill({ json: { Services: [], Restarts: [], Warnings: [], Notes: [] } }),
  );
  await page.route('**/api/swarm/states?*', (route) => route.fulfill({ json: { Problems } }));
  await page.route(/\/api\/(swarm\/volumes|nodes\/\w+\/drain)/, (route) => {
    const size = route.request().url().endsWith('sizes=1') ? { SizeBytes: 0 } : {};
    const Volumes = copies.map((each) => ({ ...each, ...size }));
    return route.fulfill({ json: { Volumes, Warnings: [], Destinations, Resolutions } });
  });
  const dialog = page.getByRole('dialog');
  const problems = page.getByRole('region', { name: 'Problems' });
  const press = (within, name) => within.getByRole('button', { name, exact: true }).click();
  const row = (name) => page.getByRole('group', { name });
  const choose = async (label) => (await dialog.getByRole('combobox').selectOption({ label }))[0];
  const confirm = async (button, expected, body) => {
    await dialog.locator('[aria-disabled=false]').waitFor();
    await accessible(page, button);
    await page.screenshot({ path: `${records}/volumes-${button}.png` });
    const [request] = await Promise.all([
      page.waitForRequest((each) => each.method() !== 'GET' && !each.url().includes('/preview/')),
      press(dialog, button),
    ]);
    assert.match(`${request.method()} ${request.url()}`, expected);
    assert.deepStrictEqual(request.postDataJSON(), body);
    await dialog.waitFor({ state: 'hidden' });
  };

  await go('volumes');
  await page.getByText(hostile).waitFor();
  await problems.getByText(Problem.Summary).waitFor();
  await press(page, 'Measure sizes');
  await page.getByText('local driver, 0 B').first().waitFor();
  await page.screenshot({ path: `${records}/volumes.png` });
  await press(row('data on worker0'), 'Move');
  await confirm('Move', /^POST .*\/data\/move\?node=worker0id$/, { Destination: 'worker1id' });
  await press(row('files on worker0'), 'Cancel move');
  await confirm('Cancel the move', /^POST .*\/files\/cancel-move\?node=worker0id$/, {});
  await press(row('data on worker1'), 'Remove');
  await confirm('Remove', /^DELETE .*\/data\?node=worker1id$/, null);
  await press(problems, 'Choose the data');
  Problems = [];
  await confirm('Resolve', /^POST .*\/data\/resolve$/, { KeepNode: '' });
  await problems.waitFor({ state: 'detached' });
  await press(row('data on worker1'), 'Resolve');
  await choose('The copy on worker1');
  await confirm('Resolve', /^POST .*\/data\/resolve$/, { KeepNode: 'worker1id' });
  await drainDialog();
  await choose('Leave them behind');
  await confirm('Drain', /^POST .*\/drain$/, { LeaveVolumes: true, AllowPending: true });
  await page.unrouteAll();
}

main().catch((surprise) => {
  console.log(surprise);
  process.exit(1);
});
