/** The users of the simulated bridge send transfers and calls both ways. Some of their packets must fail: they are too small, come too
 *  late, pay a stranger, or spend more than they carry. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import type { Actor } from "../../../../chaos/workload/genesis.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { bridges } from "../api.ts";
import { remoteAccountOf } from "../crypto/packets.ts";
import { encodeCallOperations } from "../wire/packet.ts";
import { CALL_OPERATIONS_MAX } from "../wire/terms.ts";
import { AMOUNT_MAX, BRIDGE, counterpartOf, OWN_ASSET, VOUCHER } from "./cast.ts";
import { type Draft, type Step, transferOf } from "./intents.ts";
import { pledgeOrRelease } from "./pledges.ts";
import type { Pair, Side } from "./side.ts";

/** The range of deadlines that a relay may or may not meet. */
const SHORT_VALID_MS: readonly [number, number] = [1, 600];

export function startClients(pair: Pair): void {
  const { here } = pair;
  const { perSecond, mix } = here.plan;
  if (perSecond === 0) return;
  const stream = here.streamOf("clients");
  here.repeat(stream, Math.ceil(2_000_000 / perSecond), () => {
    if (!here.isBusy || here.view.record === undefined) return;
    const roll = stream.below(mix.transfer + mix.call + mix.pledge);
    if (roll >= mix.transfer + mix.call) return pledgeOrRelease(pair, stream);
    const user = stream.pick(here.cast.users);
    const tokens = sampleTokens(here, user, stream);
    const payee = stream.chance(0.05) ? toHex<AccountId>(stream.bytes(32)) : stream.pick(here.cast.users).account;
    here.send(user, roll < mix.transfer ? transferOf({ ...tokens, to: payee }) : sampleCall(here, tokens, stream));
  });
}

type Tokens = Pick<Draft, "sender" | "asset" | "amount" | "validMs">;

/** More goes out than comes back, so vouchers pile up. */
function sampleTokens({ view, plan }: Side, { account: sender }: Actor, stream: Stream): Tokens {
  const amount = BigInt(stream.between(1, stream.chance(0.1) ? 6 : AMOUNT_MAX));
  const hasVouchers = (view.balanceOf(sender, VOUCHER) ?? 0n) >= amount;
  const asset = stream.chance(hasVouchers ? 0.35 : 0.05) ? VOUCHER : OWN_ASSET;
  return { sender, asset, amount, validMs: stream.chance(0.1) ? stream.between(...SHORT_VALID_MS) : plan.validMs };
}

/** Half of the calls are as long as a call can be, and so fill the outbox fastest. */
function sampleCall({ cast }: Side, tokens: Tokens, stream: Stream): Step {
  const { asset, validMs } = tokens;
  const amount = stream.chance(0.15) ? 0n : tokens.amount;
  const count = stream.chance(0.5) ? CALL_OPERATIONS_MAX : stream.between(1, 4);
  const payments = Array.from({ length: count }, () => ({
    to: stream.pick(cast.users).account,
    amount: BigInt(stream.between(1, Math.ceil(AMOUNT_MAX / count))),
  }));
  const transfers = payments.map((each) => operation("transfer", { asset: counterpartOf(asset), account: each.to, amount: each.amount }));
  const gas = count * stream.between(1, 8);
  const to = remoteAccountOf(BRIDGE, tokens.sender);
  return {
    slots: slotsOf(bridges, "call", { bridge: BRIDGE, asset, amount, validMs, gas, operations: encodeCallOperations(transfers) }),
    intent: { type: "send", draft: { ...tokens, kind: "call", to, amount, payments, gas } },
  };
}
