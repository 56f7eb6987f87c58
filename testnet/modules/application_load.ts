/** The load of `testnet --application FILE` and `--module NAME`: operations drawn from the application's field types, as in the simulator (DM1). Many of them fail with
 *  an error of the application, and are final all the same. */

import { randomInt } from "node:crypto";
import { createOperationDrawer } from "../../chaos/modules/random_operations.ts";
import { createStream } from "../../chaos/trace/streams.ts";
import { encodeTransaction } from "../../chaos/workload/transaction_bytes.ts";
import { createEd25519Signer } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { usageFailure } from "../../node/command/failure.ts";
import { assert } from "../../types/assert.ts";
import { GAS_DEFAULT } from "../../types/fees/work.ts";
import type { Genesis } from "../../types/genesis.ts";
import { Height } from "../../types/ids.ts";
import { costsIn } from "../../types/modules/costs.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { OPERATION_BYTES_MAX } from "../../types/modules/limits.ts";
import { slotCountOf } from "../../types/modules/long_operation.ts";
import { OPERATION_BYTES, type Operation } from "../../types/transactions/transaction.ts";
import { offerOf } from "../load/offers.ts";
import { createListSource, type FundedAccount, type TransactionSource } from "../load/transactions.ts";
import { SENDER_UNFINISHED_MAX } from "../network/parameters.ts";
import type { TestnetOptions } from "../options/options.ts";

export interface ApplicationLoad {
  /** No transaction has more slots. */
  readonly slotsMax: number;
  readonly gasMax: number;
  readonly operationsPerTransaction: number;
  /** The slots of the next transaction. */
  draw(sender: string): Operation[];
}

/** All of a transaction but its slots. */
const ENVELOPE_BYTES = 161;
/** Fields of type `account` name one of so many senders, so that they collide. */
const NAMED_ACCOUNTS = 16;
const NEVER = Height.of(Number.MAX_SAFE_INTEGER);

/** Undefined without an application, or if it has no operation: the load is then transfers. */
export async function loadApplicationLoad(
  options: Pick<TestnetOptions, "applicationFile" | "activated" | "operationsPerTransaction">,
  senders: readonly FundedAccount[],
): Promise<ApplicationLoad | undefined> {
  const api = options.applicationFile === undefined ? options.activated?.at(-1)?.api : await loadApi(options.applicationFile);
  if (api === undefined) return undefined;
  const sizes = Object.values(api.operations).map(({ bytes }) => slotCountOf(bytes));
  if (sizes.length === 0) return undefined;
  const longest = Math.max(...sizes);
  const [count, countMax] = [options.operationsPerTransaction, Math.floor(slotCountOf(OPERATION_BYTES_MAX) / longest)];
  if (count > countMax)
    throw usageFailure(`--operations-per-transaction must be at most ${countMax} for the operations of "${api.name}", not ${count}`);
  const drawer = createOperationDrawer({
    stream: createStream(randomInt(2 ** 32), "load"),
    accounts: senders.slice(0, NAMED_ACCOUNTS).map(({ account }) => account),
    now: () => ({ height: 0, timeMs: Date.now() }),
  });
  const draw = (sender: string): Operation[] => Array.from({ length: count }, () => drawer.operation(api, sender)).flat();
  const gasMax = count * Math.max(longest, ...Object.keys(api.operations).map((name) => costsIn(api).gas[name] ?? GAS_DEFAULT));
  return { slotsMax: count * longest, gasMax, operationsPerTransaction: count, draw };
}

/** Open transactions. Lane l's senders are l, l + lanes, l + 2·lanes and so on, each in turn. */
export function createApplicationSource(
  load: ApplicationLoad,
  { genesis, accounts, lanes }: { readonly genesis: Genesis; readonly accounts: readonly FundedAccount[]; readonly lanes: number },
): TransactionSource {
  const chainId = chainIdOf(genesis);
  const feeMax = BigInt(offerOf(genesis, { slots: load.gasMax }));
  const senders = accounts.map(({ account, seed, firstNonce }) => ({ account, sign: createEd25519Signer(seed), nonce: firstNonce }));
  const queues = Array.from({ length: lanes }, (_, lane) => ({ own: senders.filter((_, at) => at % lanes === lane), turn: 0 }));
  return createListSource({
    transactionBytes: ENVELOPE_BYTES + OPERATION_BYTES * load.slotsMax,
    operationsPerTransaction: load.operationsPerTransaction,
    unfinishedMax: accounts.length * SENDER_UNFINISHED_MAX,
    next(lane) {
      const queue = queues[lane];
      const sender = queue?.own[queue.turn++ % queue.own.length];
      assert(sender !== undefined, "each lane has a sender");
      const operations = load.draw(sender.account);
      return encodeTransaction(
        { chainId, sender: sender.account, nonce: sender.nonce++, expiryHeight: NEVER, feeMax, operations },
        sender.sign,
      );
    },
  });
}

async function loadApi(file: string): Promise<ModuleApi> {
  const { loadApplication } = await import("../../node/modules/application_file.ts");
  return (await loadApplication(file)).api;
}
