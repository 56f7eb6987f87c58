/** Times cancels that offer only the floors (FE6), from their submission until a validator reports their result. */

import { cancelOrder, createRpc, placeOrder, type Rpc, signOpen } from "../../../../../client/index.ts";
import { createEd25519Signer } from "../../../../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../../../../crypto/hashes.ts";
import { loadSealingBackend } from "../../../../../node/machine/sealing_backend.ts";
import { offerOf } from "../../../../../testnet/load/offers.ts";
import type { FundedAccount } from "../../../../../testnet/load/transactions.ts";
import { lightPauseMs } from "../../../../../testnet/modules/light_pace.ts";
import type { ModuleContext } from "../../../../../testnet/modules/module_testnet.ts";
import type { Probes } from "../../../../../testnet/modules/probes.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import { assert } from "../../../../../types/assert.ts";
import { Height } from "../../../../../types/ids.ts";
import type { Operation } from "../../../../../types/transactions/transaction.ts";
import { FIRST_PRICE } from "../../../../testnet/market_parameters.ts";
import { openMarkets } from "./workload.ts";

/** Far from the price at which the traders of `--markets` trade. */
const ORDER = { market: 1, side: "buy", price: FIRST_PRICE / 2, size: 20_000 } as const;
const ORDERS = 50;
const PAUSE_MS = 300;
const RESULT_MS_MAX = 5_000;
const NEVER = Height.of(Number.MAX_SAFE_INTEGER);

/** Opens the first market unless the markets' workload has, and gives each account a subaccount. Throws CommandFailure "liveness". */
export async function openProbes(context: ModuleContext): Promise<Probes> {
  const { files, accounts, targets, nowMs, pause } = context;
  const { genesis } = files;
  const chainId = chainIdOf(genesis);
  await openMarkets({ files, markets: 1, makers: accounts, takers: [], targets, suite: await loadSealingBackend() });
  const pauseMs = (): number => (context.isLight === true ? lightPauseMs(3 * PAUSE_MS) : PAUSE_MS * (0.5 + Math.random()));
  let executed = 0;

  function proberOf({ account: id, seed }: FundedAccount, index: number) {
    const account = { id, sign: createEd25519Signer(seed) };
    const open: number[] = [];
    let nonce: number | undefined;

    /** Returns how long it took, or undefined unless all operations succeeded. */
    async function send(rpc: Rpc, operations: readonly Operation[], offer: number): Promise<number | undefined> {
      const signed = signOpen({ account, chainId, nonce: nonce ?? 0, expiryHeight: NEVER, operations, feeMax: BigInt(offer) });
      assert(signed.ok, "a probe can be signed");
      nonce = (nonce ?? 0) + 1;
      const startMs = nowMs();
      if (!(await rpc.submit(signed.transaction.bytes)).ok) return undefined;
      const status = await rpc.transaction(signed.transaction.hash, { waitMs: RESULT_MS_MAX });
      if (!status.ok || status.value.type !== "executed") return undefined;
      executed++;
      return status.value.codeName === "ok" && status.value.operationCodes.every((code) => code === 0) ? nowMs() - startMs : undefined;
    }

    /** Cancels one order, or else places more. "idle": there was nothing to cancel. */
    return async (): Promise<number | "failed" | "idle"> => {
      const serving = targets();
      const target = serving[index % serving.length];
      if (target === undefined) return "idle";
      const rpc = createRpc({ baseUrl: target.rpc, deadlineMs: 2 * RESULT_MS_MAX });
      const order = open.pop();
      if (order !== undefined)
        return (await send(rpc, [cancelOrder({ market: ORDER.market, id: order })], offerOf(genesis, { slots: 1, floors: 1 }))) ?? "failed";
      const shown = await rpc.account({ account: id, asset: FEE_ASSET }, { nonces: 0 });
      if (!shown.ok || shown.value.nonces === undefined) return "idle";
      const { base, used } = shown.value.nonces;
      const next = Math.max(nonce ?? 0, (used.at(-1) ?? base - 1) + 1);
      nonce = next;
      const ids = Array.from({ length: ORDERS }, (_, at) => next * ORDERS + at + 1);
      const orders = ids.map((each) => placeOrder({ ...ORDER, id: each }));
      if ((await send(rpc, orders, offerOf(genesis, { slots: ORDERS }))) !== undefined) open.push(...ids);
      return "idle";
    };
  }

  const probers = accounts.map(proberOf);
  return {
    get executed() {
      return executed;
    },
    async run(isOver) {
      const results: (number | "failed" | "idle")[] = [];
      const repeat = async (probe: (typeof probers)[number]): Promise<void> => {
        for (; !isOver(); await pause(pauseMs())) results.push(await probe());
      };
      await Promise.all(probers.map(repeat));
      const failed = results.filter((each) => each === "failed").length;
      return { cancelsMs: results.filter((each) => typeof each === "number"), failed };
    },
  };
}
