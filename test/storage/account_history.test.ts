/** The history of accounts against a plain list, over runs, merges, crashes and pages; and when it begins anew. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t, { type Test } from "tap";
import { AccountHistory } from "../../storage/indexes/account_history.ts";
import type { TransactionLocation } from "../../storage/interface.ts";
import { type AccountId, type BlockHash, Height } from "../../types/ids.ts";

const accountOf = (number: number): AccountId => ((number * 37) % 256).toString(16).padStart(2, "0").repeat(32) as AccountId;
const blockHashAt = (height: number): BlockHash => height.toString(16).padStart(64, "0") as BlockHash;

const limits = { runPositions: 100, runHeights: 40 };

function fileOf(t: Test): string {
  const folder = mkdtempSync(join(tmpdir(), "sealstone-history-"));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  return join(folder, "history.sqlite");
}

/** Height h has a transaction of account h mod 40 that pays account h mod 7, and every 100th a second one. */
function placesIn(height: number): readonly (readonly AccountId[])[] {
  const first = [accountOf(height % 40), accountOf(40 + (height % 7))];
  return height % 100 === 0 ? [first, [accountOf(3)]] : [first];
}

function fill(history: AccountHistory, to: number, workEach: number): void {
  for (let next = history.height + 1; next <= to; next++) {
    const height = Height.of(next);
    for (const [index, accounts] of placesIn(next).entries()) history.note({ height, index }, accounts);
    history.finish(height, blockHashAt(next));
    for (let step = 0; step < workEach && history.isWorkDue; step++) history.work();
  }
}

function expected(account: AccountId, to: number): TransactionLocation[] {
  const found: TransactionLocation[] = [];
  for (let height = to; height > 0; height--) {
    for (const [index, accounts] of [...placesIn(height).entries()].reverse())
      if (accounts.includes(account)) found.push({ height: Height.of(height), index });
  }
  return found;
}

function pagesOf(history: AccountHistory, account: AccountId, count: number): TransactionLocation[] {
  const found: TransactionLocation[] = [];
  for (let page = history.find(account, { before: undefined, count }); page.length > 0; ) {
    found.push(...page);
    page = history.find(account, { before: page.at(-1), count });
  }
  return found;
}

t.test("I4: seventy runs, merged over two levels and stopped hard in between, give every page of every account", (t) => {
  const file = fileOf(t);
  let history = AccountHistory.open({ file, blockHashAt, limits });
  for (const to of [810, 1_333, 2_901]) {
    fill(history, to, 2);
    // Nothing was closed: what stands in no run is gone, and is filled in again.
    history = AccountHistory.open({ file, blockHashAt, limits });
    t.ok(history.height < to && history.height > to - 200, `goes on from ${history.height}`);
    fill(history, to, 1);
    for (const number of [0, 3, 39, 41])
      t.same(pagesOf(history, accountOf(number), 97), expected(accountOf(number), to), `account ${number}`);
  }
  t.same(pagesOf(history, accountOf(99), 10), [], "nobody's");
  history.close();
  const again = AccountHistory.open({ file, blockHashAt, limits });
  t.equal(again.height, 2_901, "after a clean end nothing is missing");
  again.close();
  t.end();
});

t.test("AccountHistory.open: beside another chain, and on a damaged file, it begins anew", (t) => {
  const file = fileOf(t);
  const history = AccountHistory.open({ file, blockHashAt, limits });
  fill(history, 30, 1);
  history.close();
  const elsewhere = AccountHistory.open({ file, blockHashAt: () => undefined, limits });
  t.equal(elsewhere.height, 0);
  t.same(elsewhere.find(accountOf(3), { before: undefined, count: 9 }), []);
  elsewhere.close();
  writeFileSync(file, "no database".repeat(1_000));
  const mended = AccountHistory.open({ file, blockHashAt, limits });
  t.equal(mended.height, 0);
  fill(mended, 30, 1);
  t.same(pagesOf(mended, accountOf(3), 4), expected(accountOf(3), 30));
  mended.close();
  t.end();
});
