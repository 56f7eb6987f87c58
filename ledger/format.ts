/** What the ledger can do without its state (L11): read transactions, count their gas, and check a snapshot's manifest. An engine on another
 *  thread has only this. */

import { type ParseResult, TRANSACTION_KINDS } from "../types/application.ts";
import type { ApplicationFormat } from "../types/application_view.ts";
import { SEALING_SUITES } from "../types/sealing/sealing.ts";
import type { StateOptions } from "./ledger_state.ts";
import { planOfManifest } from "./snapshot.ts";
import { parseSealedTransaction } from "./transactions/sealed_bytes.ts";
import { parseTransaction, readOpen, signatureOfOpen } from "./transactions/transaction_bytes.ts";
import { gasCounterOf } from "./transactions/transaction_cost.ts";

const SEALING_OFF: ParseResult = {
  ok: false,
  refusal: { code: "sealingOff", canRetry: false, advice: "This chain takes no sealed transactions. Send an open one." },
};

export function createLedgerFormat(
  options: Pick<StateOptions, "genesis" | "modules" | "hasher"> & Pick<ApplicationFormat, "chainId">,
): Omit<ApplicationFormat, "takesCandidates"> {
  const { genesis, chainId, modules } = options;
  const takesSealed = genesis.parameters.sealingSuite !== SEALING_SUITES.none;
  const parsers = new Map(modules.flatMap(({ legacy }) => [...(legacy?.parsersOf?.(chainId) ?? [])]));
  return {
    name: "ledger",
    chainId,
    takesSealed,
    /** By the first byte. Key generation messages are parsed by the engine. */
    parse(bytes) {
      if (bytes[0] === TRANSACTION_KINDS.sealed) return takesSealed ? parseSealedTransaction(bytes) : SEALING_OFF;
      return parsers.get(bytes[0] ?? 0)?.(bytes) ?? parseTransaction(bytes);
    },
    plain: { read: readOpen, signatureOf: signatureOfOpen },
    gasCounterOf,
    planOf: (manifest, root) => planOfManifest(manifest, root, options),
  };
}
