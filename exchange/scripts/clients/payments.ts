/** CT12: a program pays in bursts through the faults, with joining on, while another program takes some of its nonces. A payment is known
 *  by its amount. */

import { envelopeOf } from "../../../client/follow.ts";
import { createClient } from "../../../client/modules/client.ts";
import { hashTransaction } from "../../../crypto/hashes.ts";
import { TRANSACTION_KINDS } from "../../../types/application.ts";
import { describeTold } from "./bot.ts";
import type { AccountRecord } from "./chain_record.ts";
import type { Finding } from "./checks.ts";
import { FAULTS_MS, runFaults } from "./faults.ts";
import type { Told } from "./front_end.ts";
import { toldOf } from "./front_ends/outcomes.ts";
import { orderUnchecked, sendAsOtherProgram } from "./hostile.ts";
import { partsOf } from "./node_view.ts";
import { kill, newProgram, programs, sleep } from "./runtime/clock.ts";
import type { World } from "./world.ts";

export const PAYER = "payer";

interface Payment {
  readonly amount: bigint;
  /** Undefined while it is under way. */
  told?: Told & { readonly height: number };
}

/** The other program pays 1. */
const FIRST_AMOUNT = 1_000n;
const UNAFFORDABLE = 10n ** 20n;
/** A client that has met another program reads its nonces (CL26), so a new one follows after so many bursts. */
const CLIENT_BURSTS = 6;
const TAKEN_CHANCE = 0.1;
/** The deadlines of a call's stages, and of its retries. */
const RECOVERY_MS = 400_000;
const ORDERING_MS = 1_500;

export async function playPayments(world: World): Promise<readonly Finding[]> {
  const record = world.records[0] as AccountRecord;
  const program = newProgram(PAYER, { isExposed: true });
  const payments: Payment[] = [];
  await world.serversCatchUp();
  const envelopes = takeNonces(world);
  const faults = runFaults(world);
  const calls = await programs.run(program, () => payInBursts(world, payments));
  await faults;
  await Promise.race([Promise.all(calls), sleep(RECOVERY_MS)]);
  kill(program);
  const outcomes = payments.flatMap((payment) => checkOutcome(record, payment));
  // A leader can have an envelope decrypted although it was refused (CL49).
  for (const [hash, bytes] of envelopes)
    if (!record.transfers.some(({ transaction }) => transaction === hash) && (await orderUnchecked(world, bytes))) await sleep(ORDERING_MS);
  return [...outcomes, ...payments.flatMap((payment) => checkOnce(record, payment))];
}

/** Resolves with the calls when the last has begun. */
async function payInBursts(world: World, payments: Payment[]): Promise<readonly Promise<void>[]> {
  const { options, random } = world.accessOf(PAYER);
  const to = world.accountOf("maker").id;
  const calls: Promise<void>[] = [];
  let client = createClient(options);
  async function pay(): Promise<void> {
    const payment: Payment = { amount: (random.chance(0.15) ? UNAFFORDABLE : FIRST_AMOUNT) + BigInt(payments.length) };
    const signal = random.chance(0.2) ? AbortSignal.timeout(random.between(1, 120)) : undefined;
    const call = client.pay({ to, amount: payment.amount, sealed: random.chance(0.6), prove: random.chance(0.7), signal });
    payments.push(payment);
    payment.told = { ...(await toldOf(call, { retries: 2 })), height: world.chain.height };
    world.log(`${PAYER} logs that the payment of ${payment.amount} says ${describeTold(payment.told)}`);
  }
  for (let burst = 1, endMs = performance.now() + FAULTS_MS; performance.now() < endMs; burst++) {
    if (burst % CLIENT_BURSTS === 0) client = createClient(options);
    for (let count = random.between(1, 8); count > 0; count--) calls.push(pay());
    await sleep(random.pick([10, 300, 900]));
  }
  return calls;
}

/** Holds some submissions back until another transaction has their nonce. Returns all envelopes that the payer sends, by hash. */
function takeNonces(world: World): ReadonlyMap<string, Uint8Array> {
  const random = world.randomOf("taken nonces");
  const envelopes = new Map<string, Uint8Array>();
  const seen = new Set<number>();
  world.onSent = ({ name }, sent) => {
    for (const bytes of name === PAYER ? partsOf(sent) : [])
      if (bytes[0] === TRANSACTION_KINDS.sealed && envelopeOf(bytes) !== undefined) envelopes.set(hashTransaction(bytes), bytes.slice());
  };
  world.respond = async ({ name }, exchange) => {
    for (const bytes of name === PAYER ? partsOf({ method: "POST", ...exchange }) : []) {
      const nonce = envelopeOf(bytes)?.nonce;
      if (nonce === undefined || seen.has(nonce)) continue;
      seen.add(nonce);
      if (random.chance(TAKEN_CHANCE)) await sendAsOtherProgram(world, world.accountOf(PAYER), nonce).catch(() => false);
    }
    return exchange.serve();
  };
  return envelopes;
}

function checkOutcome({ transfers }: AccountRecord, { amount, told }: Payment): readonly Finding[] {
  if (told === undefined) return [{ check: "callsEnd", error: `the payment of ${amount} has not returned` }];
  const paid = transfers.find((each) => each.amount === amount && each.isPaid);
  const said = `the payment of ${amount} said ${describeTold(told)} at height ${told.height}`;
  if (told.type === "done")
    return [{ check: "doneHappened", error: (paid === undefined || paid.height > told.height) && `${said}, but was not paid by then` }];
  return told.type === "refused" ? [{ check: "refusedNeverHappens", error: paid && `${said}, but block ${paid.height} paid it` }] : [];
}

function checkOnce({ transfers }: AccountRecord, { amount }: Payment): readonly Finding[] {
  const own = transfers.filter((each) => each.amount === amount);
  const paid = own.filter(({ isPaid }) => isPaid).map(({ height }) => height);
  const sealed = new Set(own.filter(({ isSealed }) => isSealed).map(({ transaction }) => transaction));
  const isJoined = own.some(({ transaction }) => transfers.some((each) => each.transaction === transaction && each.amount !== amount));
  const twice = paid.length > 1 && `blocks ${paid.join(" and ")} have paid ${amount}`;
  const again = sealed.size > 1 && `the payment of ${amount} was in ${sealed.size} ciphertexts`;
  const findings: Finding[] = [{ check: isJoined ? "joinedPaidOnce" : "atMostOnce", error: twice }];
  return sealed.size === 0 ? findings : [...findings, { check: "publicNotResent", error: again }];
}
