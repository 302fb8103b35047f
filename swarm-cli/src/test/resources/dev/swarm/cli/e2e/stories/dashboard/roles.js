// Signs in as each role and uses the stack page. Prints one line for each role.
'use strict';
const assert = require('node:assert');
const { execFileSync } = require('node:child_process');
const { writeFileSync } = require('node:fs');
const { launch } = require('./browser');

const [home, records, program] = process.argv.slice(2);
const files = process.env.HOME;
const swarm = (...words) => execFileSync(program, words, { encoding: 'utf8', stdio: 'pipe' });
const button = (within, name) => within.getByRole('button', { name, exact: true });

function deploy(stack, version, replicas) {
  const web = {
    runtime: 'process',
    command: ['sleep', `10000${version}`],
    deploy: { replicas, labels: { 'dev.swarm.update-canary': '1' }, update_config: { monitor: '1s' } },
  };
  const report = {
    runtime: 'process',
    command: ['true'],
    deploy: { mode: 'replicated-job', labels: { 'dev.swarm.schedule': '0 3 29 2 *' } },
  };
  writeFileSync(`${files}/stack.yml`, JSON.stringify({ services: { web, report } }));
  swarm('stack', 'deploy', '-c', `${files}/stack.yml`, stack);
}

async function signIn(browser, role, ...flags) {
  swarm('user', 'create', `a-${role}`, '--role', role, '-o', `${files}/${role}.pem`, ...flags);
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  page.setDefaultTimeout(60_000);
  page.on('pageerror', assert.fail);
  await page.goto(home);
  assert.ok(await page.locator('.wrong').isHidden());
  assert.strictEqual(await page.getByLabel('Password').count(), 0);
  await page.getByLabel('Sign in with the file').setInputFiles(`${files}/stack.yml`);
  await page.getByRole('alert').getByText('not a credential file').waitFor();
  await page.getByLabel('Sign in with the file').setInputFiles(`${files}/${role}.pem`);
  await page.getByRole('heading', { name: 'Nodes' }).waitFor();
  return page;
}

/** Follows links, each of which leads to a page with its name. */
async function open(page, ...names) {
  for (const name of names) {
    await page.getByRole('link', { name, exact: true }).click();
    await page.getByRole('heading', { name, exact: true, level: 1 }).waitFor();
  }
}

async function act(page, name, confirmation = name) {
  const dialog = page.getByRole('dialog');
  await button(page, name).click();
  await button(dialog, confirmation).click();
  await dialog.waitFor({ state: 'hidden' }).catch(async () => assert.fail(await dialog.textContent()));
}

async function offersNoAction(page, stack) {
  const actions = page.locator('main :not(.headings, .full-text) > button');
  await open(page, 'Projects', stack);
  await page.getByText('Deploy running').waitFor();
  await page.getByText('runtime settings, replicas 1 → 2').waitFor();
  assert.deepStrictEqual(await actions.allTextContents(), []);
  await open(page, `${stack}_web`);
  await page.getByRole('list', { name: 'Tasks' }).getByText('canary', { exact: true }).waitFor();
  assert.deepStrictEqual(await actions.allTextContents(), []);
}

async function filtersMatchTheRows(page) {
  const cases = [
    ['Nodes', 'LEADER zone=east', 1],
    ['Services', 'Scheduled', 2],
    ['Projects', 'SHOP', 1],
  ];
  for (const [list, text, rows] of cases) {
    await open(page, list);
    const items = page.getByRole('list', { name: list }).getByRole('listitem');
    await page.getByRole('searchbox').fill('no such text');
    await page.getByText(`No matching ${list.toLowerCase()}.`).waitFor();
    await page.getByRole('searchbox').fill(text);
    await items.first().waitFor();
    assert.strictEqual(await items.count(), rows, list);
  }
}

async function unknownObjectsHaveNoPage(page) {
  const cases = [
    ['stacks/nosuch', 'There is no project "nosuch".'],
    ['services/nosuch', 'There is no service "nosuch".'],
    ['domains/nosuch', 'There is no domain "nosuch".'],
    ['nodes/100%', 'There is no node "100%".'],
    ['volumes/nosuch', 'Page not found.'],
  ];
  for (const [route, text] of cases) {
    await page.goto(`${home}#/${route}`);
    await page.getByText(text).waitFor();
    assert.strictEqual(await page.getByRole('heading', { level: 1 }).count(), 0, route);
  }
}

async function newCredentialReturnsToThePage(page) {
  await open(page, 'Projects', 'shop');
  swarm('user', 'rm', 'a-viewer');
  await page.getByRole('heading', { name: 'Your session has ended' }).waitFor();
  swarm('user', 'create', 'b-viewer', '--role', 'viewer', '-o', `${files}/next.pem`);
  await page.getByLabel('Sign in with the file').setInputFiles(`${files}/next.pem`);
  await page.getByRole('heading', { name: 'shop', exact: true, level: 1 }).waitFor();
}

async function viewer(page) {
  await page.getByText('shop_web: canaries wait for promotion').waitFor();
  assert.strictEqual(await page.getByText(/update (paused|updating)/).count(), 0);
  await page.screenshot({ path: `${records}/canaries.png` });
  await offersNoAction(page, 'shop');
  await open(page, 'Projects', 'shop');
  const first = page.getByRole('list', { name: 'Services' }).getByRole('listitem').first();
  await first.getByText(/no run yet, next .*29/).waitFor();
  await button(page, 'Name').click();
  await button(page, 'Name ↑').click();
  await first.getByRole('link', { name: 'shop_web' }).waitFor();
  await filtersMatchTheRows(page);
  await unknownObjectsHaveNoPage(page);
  await newCredentialReturnsToThePage(page);
}

async function deployer(page) {
  await offersNoAction(page, 'blog');
  await open(page, 'Projects', 'shop');
  await button(page, 'Roll back to 1').waitFor();
  await page.screenshot({ path: `${records}/stack.png` });
  await act(page, 'Promote');
  await page.getByText('Deploy succeeded').waitFor();
}

async function admin(page) {
  await open(page, 'Projects', 'blog');
  await act(page, 'Cancel deploy', 'Cancel the deploy');
  await button(page, 'Cancel deploy').waitFor({ state: 'detached' });
  await act(page, 'Roll back to 1', 'Roll back');
  await page.getByText('Rollback succeeded').waitFor();
  await open(page, 'blog_report');
  await act(page, 'Run now', 'Run');
  await open(page, 'Services');
  await page.getByText(/last run succeeded .*, next/).waitFor();

  const previous = () => JSON.parse(swarm('service', 'inspect', 'shop_web'))[0].PreviousSpec;
  const before = previous();
  await open(page, 'shop_web');
  const ended = page.locator('.task-row.over');
  const count = await ended.count();
  await act(page, 'Restart');
  await ended.nth(count).waitFor();
  assert.deepStrictEqual(previous(), before);
}

async function main() {
  for (const stack of ['blog', 'shop']) {
    deploy(stack, 1, 1);
    deploy(stack, 2, 2);
  }
  swarm('node', 'update', '--label-add', 'zone=East', swarm('node', 'ls', '--quiet').trim());
  const browser = await launch();
  for (const [role, ...flags] of [[viewer], [deployer, '--stack', 'sh*'], [admin]]) {
    const page = await signIn(browser, role.name, ...flags);
    await role(page).finally(() => page.screenshot({ path: `${records}/${role.name}.png` }));
    await page.close();
    console.log(role.name);
  }
  await browser.close();
}

main().catch((failure) => {
  console.log(failure);
  process.exit(1);
});
