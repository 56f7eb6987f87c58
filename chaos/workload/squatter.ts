/** CW6 A hostile client that tries to close admission cheaply. Each of its transfers names its whole balance and an account that does not
 *  exist, so it fails and costs the least fee, and a leader takes about one of each account for a block (M7). It keeps every account's
 *  nonce window nearly full, and waits after a refusal like any client. It runs on simulated and on real validators. */

import { hashTransaction } from "../../crypto/hashes.ts";
import { type AccountId, type ChainId, Height } from "../../types/ids.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { createStream } from "../trace/streams.ts";
import { type Actor, type Ed25519Keys, FEE_ASSET, FUNDS, feeOf, squattersOf } from "./genesis.ts";
import { operation } from "./sending.ts";
import { createSimulatedClient, type SimulatedClient } from "./simulated_client.ts";
import { encodeTransaction } from "./transaction_bytes.ts";

/** Its number in the trace events `submitted` and `answered`. */
export const SQUATTER_CLIENT = 9_998;

/** An account's open nonces span at most this many, so that none falls out of the window of 256 (L3). */
const NONCES_OPEN_MAX = 240;
/** It offers this many times the fee, which costs nothing while prices stay low. */
const OFFER = 100;
const NOBODY = "ab".repeat(32) as AccountId;
const NEVER = Height.of(10_000_000);

/** Undefined if the scenario has none. It starts nothing new from `endsAtUs()` on. */
export function startSquatter(options: {
  readonly scenario: Scenario;
  readonly chainId: ChainId;
  readonly ed25519: Ed25519Keys;
  readonly endsAtUs: () => number;
}): SimulatedClient | undefined {
  const { scenario, chainId, endsAtUs } = options;
  const { squatter } = scenario.workload;
  if (squatter === undefined) return undefined;
  const client = createSimulatedClient({
    validators: scenario.weights.length,
    byzantineValidators: new Set(scenario.byzantine.map(({ validator }) => validator)),
    stream: createStream(scenario.seed, "squatter"),
  });
  const accomplice = scenario.byzantine.find(({ strategy }) => strategy === "uncheckedBatches")?.validator;
  const accounts = squattersOf(options).map((actor) => ({ actor, open: new Set<number>() }));
  const operations = [operation("transfer", { asset: FEE_ASSET, account: NOBODY, amount: FUNDS })];
  const roundUs = Math.ceil((1_000_000 * accounts.length) / squatter.perSecond);

  function sendNext({ actor, open }: { readonly actor: Actor; readonly open: Set<number> }, atUs: number): void {
    const [oldest = actor.nonce] = open;
    if (actor.nonce - oldest >= NONCES_OPEN_MAX) return;
    const nonce = actor.nonce++;
    const payload = { chainId, sender: actor.account, nonce, expiryHeight: NEVER, feeMax: BigInt(OFFER * feeOf(1)), operations };
    const bytes = encodeTransaction(payload, actor.sign);
    const order = { client: SQUATTER_CLIENT, bytes, hash: hashTransaction(bytes), expiryHeight: NEVER, validator: accomplice };
    open.add(nonce);
    client.send({ ...order, onDone: () => open.delete(nonce) }, atUs);
  }

  function schedule(atUs: number): void {
    client.later(atUs, () => {
      if (atUs >= endsAtUs()) return;
      for (const account of accounts) sendNext(account, atUs);
      schedule(atUs + roundUs);
    });
  }

  schedule(roundUs);
  return client;
}
