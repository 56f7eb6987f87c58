/** TN31: the account that a priced flood pays. Validators drop some of what they accepted, so only its balance says what was executed. */

import { setTimeout as sleep } from "node:timers/promises";
import { createRpc } from "../../client/rpc.ts";
import type { AccountId } from "../../types/ids.ts";
import { FEE_ASSET } from "../network/parameters.ts";

const POLL_MS = 500;
const REQUEST_DEADLINE_MS = 5_000;
/** After the flood has ended, so many equal readings mean that nothing of it waits. */
const EQUAL_READINGS = 3;

export interface Sink {
  /** The transfers of one unit that have arrived since the start. */
  readonly received: number;
  /** Resolves when the balance has been read for the first time. */
  readonly ready: Promise<void>;
  /** Resolves when the count stands still. */
  stop(): Promise<void>;
}

export function watchSink(account: AccountId, targets: () => readonly { readonly rpc: string }[]): Sink {
  const ready = Promise.withResolvers<void>();
  let first: bigint | undefined;
  let [received, equalReadings, isEnding] = [0, 0, false];

  async function watch(): Promise<void> {
    for (; equalReadings < EQUAL_READINGS; await sleep(POLL_MS)) {
      const baseUrl = targets()[0]?.rpc;
      const rpc = baseUrl === undefined ? undefined : createRpc({ baseUrl, deadlineMs: REQUEST_DEADLINE_MS });
      const answer = await rpc?.account({ account, asset: FEE_ASSET }, { nonces: 0 });
      const balance = answer?.ok === true ? answer.value.available : undefined;
      first ??= balance;
      if (first !== undefined) ready.resolve();
      const count = balance === undefined || first === undefined ? received : Math.max(received, Number(balance - first));
      equalReadings = isEnding && count === received ? equalReadings + 1 : 0;
      received = count;
    }
    ready.resolve();
  }

  const watching = watch();
  return {
    get received() {
      return received;
    },
    ready: ready.promise,
    stop() {
      isEnding = true;
      return watching;
    },
  };
}
