/** Checks a ledger after each block: it equals a ledger that runs the model, and its books add up (CU14). */

import { rowsOf } from "../../../../chaos/modules/reading.ts";
import type { TestOracle } from "../../../../chaos/workload/module_model.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import { custody } from "../api.ts";
import { withdrawalIdOf } from "../crypto/hashes.ts";
import { deficitOf } from "../wire/books.ts";
import { stateOf } from "./reads.ts";

const total = (amounts: readonly bigint[]): bigint => amounts.reduce((sum, amount) => sum + amount, 0n);

/** `twin` is at the ledger's height, and runs the model. */
export function testOracleOf(ledger: Ledger, twin: Ledger): TestOracle {
  return {
    follow(block, result) {
      const expected = twin.execute(block);
      const error = findBooksError(ledger);
      if (error !== undefined || twin.root === ledger.root) return error;
      const [got, wanted] = [result, expected].map(({ receipts }) => receipts.map((each) => [each.code, ...each.operationCodes]).join(" "));
      if (got !== wanted) return `the results are ${got}, and with custody's model ${wanted}`;
      return `the root or the events differ from those of custody's model ${expected.moduleFailures?.[0]?.message ?? ""}`.trim();
    },
  };
}

function findBooksError(ledger: Ledger): string | undefined {
  const state = stateOf(ledger);
  if (state === undefined) return undefined;
  const credits = rowsOf(ledger, custody, "credits");
  const open = rowsOf(ledger, custody, "withdrawals");
  const withdrawals = [...open, ...rowsOf(ledger, custody, "held")];
  const entries = rowsOf(ledger, custody, "entries");
  const withheld = new Map(rowsOf(ledger, custody, "withheld").map(({ entry, amount }) => [entry, amount]));
  const lost = total(entries.map(({ effect, entry, amount }) => (effect === "badAccount" ? amount - (withheld.get(entry) ?? 0n) : 0n)));
  const { deposited, paid, issued, supply, waiting, unpaid, owed, covered, unbacked } = state;
  const numbers = new Set(withdrawals.map(({ number }) => number));
  const next = withdrawalIdOf(ledger.chainId, state.lastWithdrawal + 1, state.version === 1 ? undefined : state.logHash);
  const holds = {
    "the log's sums equal what is issued, waits and is unpaid, less the deficit (CU14)":
      deposited + covered - unbacked - paid - lost === issued + waiting + unpaid - deficitOf(state),
    "nobody but the module has minted (CU5)": supply <= issued,
    "the sums of credits are those of their table (CU4)":
      waiting === total(credits.map((row) => row.waiting)) && owed === total(credits.map((row) => row.owed)),
    "the withheld sum is that of its table (CU101)": state.withheld === total([...withheld.values()]),
    "nothing is withheld of an undone entry (CU13)": [...withheld.keys()].every((entry) => entry <= state.count),
    "the unpaid sum is that of the records (CU6)": unpaid === total(withdrawals.map(({ amount }) => amount)),
    "each record has a number of its own (CU6)": numbers.size === withdrawals.length && withdrawals.every(({ id }) => id !== next),
    "no signature outlives its record (CU9)": rowsOf(ledger, custody, "signatures").every(({ number }) => numbers.has(number)),
    "only witnesses have votes (CU12)": rowsOf(ledger, custody, "votes").every(({ witness }) =>
      state.witnesses.some((each) => each.account === witness),
    ),
    "no void outlives its open record (CU16)": rowsOf(ledger, custody, "voids").every(({ id }) => open.some((each) => each.id === id)),
    "no open record names a later count than the log's (CU13)": open.every(({ count }) => count <= state.count),
  };
  const [broken] = Object.entries(holds).find(([, isTrue]) => !isTrue) ?? [];
  return broken && `it is not true of custody that ${broken}`;
}
