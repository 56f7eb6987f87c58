/** The load of `testnet --application FILE` and `--module NAME`, as in the simulator: for an application its workload and operations drawn
 *  from its state (DM9, DM11), and for a module operations drawn from its field types (DM1). Many fail with an error of the module, and
 *  are final all the same. */

import { randomInt } from "node:crypto";
import process from "node:process";
import type { MonitoredApplication } from "../../chaos/modules/application/monitor.ts";
import { followRemoteState } from "../../chaos/modules/application/remote_state.ts";
import { OperationSource, WorkloadError } from "../../chaos/modules/application/source.ts";
import { createOperationDrawer } from "../../chaos/modules/random_operations.ts";
import { slotsOf } from "../../chaos/modules/slots.ts";
import { createStream, type Stream } from "../../chaos/trace/streams.ts";
import { encodeTransaction } from "../../chaos/workload/transaction_bytes.ts";
import { type CommandFailure, usageFailure } from "../../command/failure.ts";
import { createEd25519Signer } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import { GAS_DEFAULT } from "../../types/fees/work.ts";
import type { Genesis } from "../../types/genesis.ts";
import { Height } from "../../types/ids.ts";
import { costsIn } from "../../types/modules/costs.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { OPERATION_BYTES_MAX } from "../../types/modules/limits.ts";
import { slotCountOf } from "../../types/modules/long_operation.ts";
import { OPERATION_BYTES, type Operation } from "../../types/transactions/transaction.ts";
import type { LoadTarget } from "../load/load.ts";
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

export interface LoadedNodes {
  readonly targets: () => readonly LoadTarget[];
  /** Called once, if the application's workload fails. The load goes on without it. Left out, the message is a warning. */
  readonly fail?: ((failure: CommandFailure) => void) | undefined;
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
  nodes: LoadedNodes = { targets: () => [] },
): Promise<ApplicationLoad | undefined> {
  const loaded = options.applicationFile === undefined ? undefined : await loadFile(options.applicationFile);
  const api = loaded?.api ?? options.activated?.at(-1)?.api;
  if (api === undefined) return undefined;
  const sizes = Object.values(api.operations).map(({ bytes }) => slotCountOf(bytes));
  if (sizes.length === 0) return undefined;
  const longest = Math.max(...sizes);
  const [count, countMax] = [options.operationsPerTransaction, Math.floor(slotCountOf(OPERATION_BYTES_MAX) / longest)];
  if (count > countMax)
    throw usageFailure(`--operations-per-transaction must be at most ${countMax} for the operations of "${api.name}", not ${count}`);
  const [stream, accounts] = [createStream(randomInt(2 ** 32), "load"), senders.map(({ account }) => account)];
  const now = () => ({ height: 0, timeMs: Date.now() });
  const drawer = createOperationDrawer({ stream, accounts: accounts.slice(0, NAMED_ACCOUNTS), now });
  const drawBlindly = (sender: string): Operation[] => drawer.operation(api, sender);
  const drawOne =
    loaded?.application === undefined ? drawBlindly : drawerOf(loaded.application, { ...nodes, stream, accounts, drawBlindly });
  const draw = (sender: string): Operation[] => Array.from({ length: count }, () => drawOne(sender)).flat();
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

interface DrawerParts extends LoadedNodes {
  readonly stream: Stream;
  readonly accounts: readonly string[];
  readonly drawBlindly: ApplicationLoad["draw"];
}

/** Senders take turns, which keeps each within its nonce window. So an operation of the workload waits for its sender's turn. */
function drawerOf(application: MonitoredApplication, parts: DrawerParts): (sender: string) => readonly Operation[] {
  const { stream, accounts, targets, fail = ({ message }) => process.stderr.write(`warning: ${message}\n`) } = parts;
  const { api, chaos } = application;
  const source = new OperationSource(application, { accounts });
  const stateOf = followRemoteState(api, { urls: () => targets().map(({ rpc }) => rpc), hasWorkload: chaos?.workload !== undefined });
  let hasFailed = false;
  return (sender) => {
    if (hasFailed) return parts.drawBlindly(sender);
    try {
      const { operation, input } = source.next({ stream, state: stateOf(), sender });
      return slotsOf(api, operation, input);
    } catch (error) {
      if (!(error instanceof WorkloadError)) throw error;
      hasFailed = true;
      fail(error);
      return parts.drawBlindly(sender);
    }
  };
}

/** `application` is undefined for a file that exports `states`. */
async function loadFile(file: string): Promise<{ readonly api: ModuleApi; readonly application: MonitoredApplication | undefined }> {
  const { loadApplication } = await import("../../node/modules/application_file.ts");
  const { loadMonitored } = await import("../../chaos/modules/application/chaos_file.ts");
  const loaded = await loadApplication(file);
  return { api: loaded.api, application: (await loadMonitored(loaded)).at(-1) };
}
