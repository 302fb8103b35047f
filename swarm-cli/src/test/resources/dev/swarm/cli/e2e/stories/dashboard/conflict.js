// Runs one half of DashboardConflictIT: "restore" while the worker is off, and "resolve" after its return.
'use strict';
const assert = require('node:assert');
const { accessible, launch } = require('./browser');

const [home, records, half] = process.argv.slice(2);
const LIMIT_MS = 120_000;
/** So short that a volume's row and the last operation are never both in view. */
const VIEWPORT = { width: 1280, height: 360 };

let page;
const main = () => page.getByRole('main');
const dialog = () => page.getByRole('dialog');
const button = (within, name) => within.getByRole('button', { name, exact: true });
const shows = (text, within = main()) => within.getByText(text).first().waitFor();
const options = () => dialog().getByRole('option').allTextContents();
const copy = (node) => main().getByRole('group', { name: `shop_data on ${node}`, exact: true });
const row = (node) => main().locator('.volume-row', { has: page.getByRole('group', { name: `shop_data on ${node}` }) });

async function confirm(name) {
  await button(dialog(), name).and(page.locator('[aria-disabled=false]')).click();
  await dialog().waitFor({ state: 'hidden' });
}

const awaitInView = (text) =>
  page.waitForFunction((wanted) => {
    const card = document.querySelector('.operation');
    const box = card?.getBoundingClientRect();
    return card?.textContent.includes(wanted) && box.bottom > 0 && box.top < innerHeight;
  }, text);

async function restoresTheOlderBackupOfTheProject() {
  await page.goto(`${home}#/stacks/shop`);
  await button(main(), 'Restore data').click();
  await dialog().getByRole('combobox').waitFor();
  const [recommended, newer, older] = await options();
  assert.strictEqual(recommended, 'Recommended backup');
  await shows(`from the backup of ${newer.split(',')[0]}`, dialog());
  assert.match(older, /, live$/);
  await dialog().getByRole('combobox').selectOption({ label: older });
  await shows(`from the backup of ${older.split(',')[0]}`, dialog());
  await confirm('Restore');
  await shows('Restore succeeded');
  await shows(/, live$/);
}

/** The browser answers with the failure, for which a store would have to be down for minutes. */
async function failedRestoreComesIntoView() {
  await page.evaluate(() => scrollTo(0, document.body.scrollHeight));
  assert.ok(await page.evaluate(() => document.querySelector('.operation').getBoundingClientRect().bottom < 0));
  await page.route('**/api/swarm/backups', async (route) => {
    const status = await (await route.fetch()).json();
    const Operation = { ...status.Operation, Phase: 'failed', Message: 'the store does not answer' };
    await route.fulfill({ json: { ...status, Operation } });
  });
  await awaitInView('Restore failed');
  await page.unrouteAll({ behavior: 'wait' });
}

async function bothCopiesAreMarked() {
  await page.goto(`${home}#/volumes`);
  await shows('conflicts with the copy on manager', row('worker'));
  await shows('conflicts with the copy on worker', row('manager'));
  assert.deepStrictEqual(await copy('worker').getByRole('button').allTextContents(), ['Resolve']);
  assert.deepStrictEqual(await copy('manager').getByRole('button').allTextContents(), ['Move', 'Resolve']);
  await accessible(page, 'conflict');
  await page.screenshot({ path: `${records}/conflict.png`, fullPage: true });
}

async function moveOntoTheOtherCopyIsRefused() {
  await button(copy('manager'), 'Move').click();
  await shows('which may have writes of its own', dialog());
  assert.deepStrictEqual(await options(), ['worker (not possible)']);
  await button(dialog(), 'Cancel').click();
}

async function resolveKeepsTheWorkersCopy() {
  await button(copy('worker'), 'Resolve').click();
  await dialog().getByRole('combobox').waitFor();
  const [inUse, other] = await options();
  assert.strictEqual(inUse, 'The copy in use, on manager');
  assert.match(other, /^The copy on worker/);
  await dialog().getByRole('combobox').selectOption({ label: other });
  await shows('keeps the data on node worker', dialog());
  await page.screenshot({ path: `${records}/resolve.png` });
  await confirm('Resolve');
  await shows('left behind', row('manager'));
  await shows('may have writes that no other copy has', row('manager'));
  assert.deepStrictEqual(await copy('manager').getByRole('button').allTextContents(), ['Resolve']);
  assert.strictEqual(await main().getByText('conflicts with').count(), 0);
}

const HALVES = {
  restore: [restoresTheOlderBackupOfTheProject, failedRestoreComesIntoView],
  resolve: [bothCopiesAreMarked, moveOntoTheOtherCopyIsRefused, resolveKeepsTheWorkersCopy],
};

async function run() {
  const browser = await launch();
  try {
    page = await browser.newPage({ ignoreHTTPSErrors: true, viewport: VIEWPORT });
    page.setDefaultTimeout(LIMIT_MS);
    await page.goto(home);
    await page.getByLabel('Sign in with the file').setInputFiles(`${process.env.HOME}/admin.pem`);
    await page.getByRole('heading', { name: 'Projects' }).waitFor();
    for (const step of HALVES[half]) {
      console.log(step.name);
      await step();
    }
  } catch (failure) {
    await page?.screenshot({ path: `${records}/failure.png`, fullPage: true });
    throw failure;
  } finally {
    await browser.close();
  }
}

run().catch((failure) => {
  console.log(failure);
  process.exit(1);
});
