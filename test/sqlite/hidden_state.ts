/** The search for hidden state (QL3). A plain ledger executes drawn statements. A busy one executes the same blocks, and between them has
 *  dry runs, queries, failures and restarts. Every result, error and count of work enters the state root through an event.
 *  Run: node test/sqlite/hidden_state.ts [STATEMENTS] [FIRST_SEED] */

import { createHash } from "node:crypto";
import process from "node:process";
import { accountAt } from "../../ledger/modules/test_chain.ts";
import { loadHasher } from "../../scripts/bench/ledger_bench.ts";
import { createSqlChain } from "../../scripts/bench/sql_chain.ts";
import { defineApplication, t } from "../../scripts/entries/engine.ts";
import { SqlError, sqlite } from "../../scripts/entries/sqlite.ts";
import { sharedEngine } from "../../sqlite/engine.ts";
import { PAGES_TABLE, pageOfRow } from "../../types/modules/database.ts";
import { createPrng } from "../support/prng.ts";
import { schemaOf, statementOf } from "./grammar.ts";

const hasher = await loadHasher();

const hashOf = (value) =>
  createHash("sha256")
    .update(JSON.stringify(value, (_, each) => (typeof each === "bigint" || typeof each === "number" ? `${typeof each} ${each}` : each)))
    .digest("hex");

function attempt(db, seed) {
  const { sql, values, functions } = statementOf(seed);
  try {
    return { outcome: "ok", functions, result: db[["all", "all", "get", "run"][seed % 4]](sql, ...values) ?? null };
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    return { outcome: error.code, functions: [], result: error.message };
  }
}

/** `observe` gets the outcome of each statement of an operation. */
function applicationOf(seed, observe) {
  return defineApplication({
    name: "drawn",
    database: sqlite(schemaOf(seed)),
    operations: { step: { seed: t.u32, fails: t.bool } },
    gas: { step: 400 },
    events: { ran: { result: t.hash, workLeft: t.u64 } },
    errors: { failed: "Try again." },
    queries: { look: { input: { seed: t.u32 }, output: { result: t.hash } } },
    execute: {
      step({ seed, fails }, { db, emit, work }) {
        const ran = attempt(db, seed);
        observe(ran);
        emit.ran({ result: hashOf(ran.result), workLeft: work.left });
        return fails ? "failed" : "ok";
      },
    },
    respond: { look: ({ seed }, { db }) => ({ result: hashOf(attempt(db, seed).result) }) },
  });
}

/** One schema. Returns the digest of all its blocks, and throws at the first one in which the two ledgers differ. */
export function compareLedgers(seed, statements, seen = { outcomes: {}, functions: new Set() }) {
  let isPlain = true;
  const { open, transactionOf, blockOf } = createSqlChain(
    applicationOf(seed, ({ outcome, functions }) => {
      if (!isPlain) return;
      seen.outcomes[outcome] = (seen.outcomes[outcome] ?? 0) + 1;
      for (const name of functions) seen.functions.add(name);
    }),
    { hasher },
  );
  const callsOf = ({ below }) => Array.from({ length: 1 + below(6) }, () => ["step", { seed: below(2 ** 32), fails: below(8) === 0 }]);
  const [random, noise] = [createPrng(seed), createPrng(seed + 2 ** 20)];
  const stateOf = (ledger, block) => {
    const { receipts, moduleFailures, moduleEvents = [] } = ledger.execute(block);
    if (moduleFailures !== undefined) throw new Error(moduleFailures[0].message);
    const pages = ledger.modules.active.at(-1).tables[PAGES_TABLE];
    return {
      root: ledger.root,
      codes: [...receipts.at(0).operationCodes],
      work: ledger.query("work").transactions[0],
      pages: pages.count,
      events: hashOf(moduleEvents.map(({ payload }) => payload)),
    };
  };
  const plain = open();
  const history = [];
  const digest = createHash("sha256");
  for (let count = 0; count < statements;) {
    const calls = callsOf(random);
    const block = blockOf(plain, [transactionOf(plain, calls)]);
    history.push({ block, state: stateOf(plain, block) });
    count += calls.length;
  }

  isPlain = false;
  let busy = open();
  const noisy = createSqlChain(
    applicationOf(seed, () => undefined),
    { hasher },
  );
  for (const { block, state } of history) {
    const groups = [{ transactions: [noisy.transactionOf(busy, callsOf(noise), { isKept: false })], isAllOrNone: false }];
    if (noise.below(3) === 0) {
      const [{ result }] = busy.query("dryRun", { ...block, payee: accountAt(1), groups });
      if (result.receipts[0].operationCodes.length === 0) throw new Error("the dry run has run nothing");
    }
    if (noise.below(2) === 0) busy.modules.active.at(-1).query("look", { seed: noise.below(2 ** 32) });
    if (noise.below(40) === 0) {
      const snapshot = busy.snapshot();
      // A new process has a new instance of the engine.
      sharedEngine().machine.isWorn = true;
      busy = open();
      if (!busy.restore(snapshot)) throw new Error("the snapshot was refused");
    }
    noisy.transactionOf(busy, [["step", { seed: 0, fails: false }]]);
    const [expected, actual] = [state, stateOf(busy, block)].map((each) => JSON.stringify(each));
    if (expected !== actual) throw new Error(`seed ${seed} diverges at height ${block.height}: ${expected} and ${actual}`);
    digest.update(JSON.stringify([state.codes, state.work, state.pages, state.events]));
  }
  const pages = plain.modules.active.at(-1).tables[PAGES_TABLE];
  const file = Buffer.concat(Array.from({ length: pages.count }, (_, page) => pageOfRow(pages.get({ page }))));
  return { digest: digest.update(file).digest("hex").slice(0, 16), root: plain.root, file, ...seen };
}

if (import.meta.main) {
  const [statements = 100_000, first = 1] = process.argv.slice(2).map(Number);
  const seen = { outcomes: {}, functions: new Set() };
  const roots = Array.from({ length: Math.ceil(statements / 1_000) }, (_, at) => compareLedgers(first + at, 1_000, seen).root);
  process.stdout.write(`${JSON.stringify({ roots: hashOf(roots), outcomes: seen.outcomes, functions: seen.functions.size })}\n`);
}
