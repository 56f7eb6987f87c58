/** CM3 What a node asks of its ledger between two blocks: admission checks, priority, queries and dry runs. None of it may change a
 *  result. */

import type { Ledger } from "../../ledger/ledger.ts";
import { type ExecutableBlock, type ParsedTransaction, TRANSACTION_KINDS } from "../../types/application.ts";
import { TimestampMs } from "../../types/ids.ts";
import type { Layout } from "../../types/modules/declaration.ts";
import { FEE_ACCOUNT } from "../../types/transactions/transaction.ts";
import { createValueSampler } from "../modules/random_values.ts";
import type { Stream } from "../trace/streams.ts";

const DRY_RUN_CHANCE = 0.5;
const QUERIES = 3;
/** A dry run is sometimes for a later second than the block's, in which prices and deadlines differ. */
const LATER_MS = [0, 0, 0, 1_500];

/** Uses the transactions of the block that comes next, since only their nonces are free. */
export function readAndDryRun(ledger: Ledger, block: ExecutableBlock, stream: Stream): void {
  const open = block.transactions.slice().filter(({ bytes }) => bytes[0] === TRANSACTION_KINDS.open);
  for (const transaction of open) {
    ledger.check(transaction);
    ledger.plain?.priorityClaims?.(transaction.bytes, 0, transaction.bytes.length);
  }
  if (stream.chance(DRY_RUN_CHANCE)) dryRun(ledger, { ...block, open }, stream);
  const accounts = [FEE_ACCOUNT, ...open.map(({ sender }) => sender)];
  const sampleValues = createValueSampler({ stream, accounts, now: () => block });
  const queries = ledger.modules.active.flatMap((module) => Object.entries(module.api.queries).map((query) => ({ module, query })));
  for (const { module, query } of stream.shuffled(queries).slice(0, QUERIES)) {
    const [name, { input }] = query;
    module.query(name, sampleValues({ fields: input } as Layout));
  }
}

/** A part of the transactions in another order, so that it reaches states that the block does not. */
function dryRun(ledger: Ledger, block: ExecutableBlock & { readonly open: readonly ParsedTransaction[] }, stream: Stream): void {
  const rest = stream.shuffled(block.open).filter(() => stream.chance(0.7));
  const groups = [];
  while (rest.length > 0) groups.push({ transactions: rest.splice(0, stream.between(1, 3)), isAllOrNone: stream.chance(0.5) });
  const timeMs = TimestampMs.of(block.timeMs + stream.pick(LATER_MS));
  ledger.query("dryRun", { height: block.height, timeMs, rules: block.rules, payee: FEE_ACCOUNT, groups });
}
