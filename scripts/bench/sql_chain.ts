/** Ledgers of one application in this process, with blocks of many calls. For benchmarks and tests of SQL. */

import { chainIdOf } from "../../crypto/hashes.ts";
import { createLedger, type Ledger, type LedgerOptions } from "../../ledger/ledger.ts";
import { applicationState, type DefinedApplication } from "../../ledger/modules/application.ts";
import { implement } from "../../ledger/modules/interface.ts";
import { accountAt, openModuleChain } from "../../ledger/modules/test_chain.ts";
import type { ExecutableBlock, ParsedTransaction } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { Height, TimestampMs } from "../../types/ids.ts";
import type { Layout, Values } from "../../types/modules/declaration.ts";
import { encodePayload } from "../../types/modules/layout.ts";
import { encodeLongOperation } from "../../types/modules/long_operation.ts";
import { revisionModuleOf } from "../../types/modules/revision.ts";
import { LATEST_RULES } from "../../types/protocol_rules.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";
import { buildTransaction } from "../../types/transactions/transaction.ts";

export type Call = readonly [operation: string, input: Values];

export function createSqlChain(application: DefinedApplication, routines: Pick<LedgerOptions, "hasher">) {
  const state = applicationState(application, application.handlers);
  const { genesis } = openModuleChain([{ state }], routines);
  const chainId = chainIdOf(genesis);
  const modules = [implement(revisionModuleOf(LATEST_REVISION), () => ({})), state];
  let nextNonce = 0;
  return {
    open: (): Ledger => createLedger({ ...routines, genesis, chainId, modules }),
    /** Unsigned. One that is not kept leaves its nonce to the next. */
    transactionOf(ledger: Ledger, calls: readonly Call[], { isKept = true } = {}): ParsedTransaction {
      const operations = calls.flatMap(([name, input]) => {
        const layout = application.operations[name] as Layout;
        return encodeLongOperation({ module: application.id, operation: layout.number, payload: encodePayload(layout, input) });
      });
      const nonce = isKept ? nextNonce++ : nextNonce;
      const payload = { chainId, sender: accountAt(0), nonce, expiryHeight: Height.next(ledger.height), feeMax: 0n, operations };
      const parsed = ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) }));
      assert(parsed.ok, "the calls fit one transaction");
      return parsed.transaction;
    },
    blockOf: ({ height }: Ledger, transactions: readonly ParsedTransaction[]): ExecutableBlock => ({
      height: Height.next(height),
      timeMs: TimestampMs.of(genesis.timeMs + 1_000 * (height + 1)),
      rules: LATEST_RULES,
      transactions,
      opened: [],
    }),
  };
}
