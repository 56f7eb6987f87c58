/** MK42: turns what the modules ask of a holder of the sealing key into free transactions (MK41). It changes nothing. */

import { type AccountId, type ChainId, Height } from "../../types/ids.ts";
import type { Layout } from "../../types/modules/declaration.ts";
import { encodePayload } from "../../types/modules/layout.ts";
import { encodeLongOperation } from "../../types/modules/long_operation.ts";
import { type DueTransaction, FREE_NONCE_MIN, type KeyHolder } from "../../types/sealing/key_holder.ts";
import { buildTransaction } from "../../types/transactions/transaction.ts";
import type { Duty } from "./interface.ts";
import type { ModuleRuntime } from "./runtime.ts";

/** It counts for as long as its module calls it free, and has the same bytes after a restart. */
const NEVER = Height.of(Number.MAX_SAFE_INTEGER);

export function dueTransactionsOf({ instances, frame }: ModuleRuntime, chainId: ChainId, holder: KeyHolder): readonly DueTransaction[] {
  return instances.flatMap(({ duties, stored: { api } }) => {
    const owed = duties === undefined ? undefined : (frame.call(duties, holder, undefined) as readonly Duty[] | undefined);
    return (owed ?? []).map(({ operation, sequence, height, make }): DueTransaction => {
      const nonce = FREE_NONCE_MIN + sequence;
      const layout = api.operations[operation] as Layout;
      return {
        nonce,
        height,
        make(sign) {
          const input = make();
          if (input === undefined) return undefined;
          const operations = encodeLongOperation({ module: api.id, operation: layout.number, payload: encodePayload(layout, input) });
          const payload = { chainId, sender: holder.validator as AccountId, nonce, expiryHeight: NEVER, feeMax: 0n, operations };
          return buildTransaction({ payload, sign });
        },
      };
    });
  });
}
