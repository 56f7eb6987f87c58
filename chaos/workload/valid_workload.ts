/** Traffic that should succeed wholly or in part: transfers, linked chains, and pending transfers with their resolution. */

import type { AccountId } from "../../types/ids.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import { type Actor, type Client, FEE_ASSET, FUNDS, SECOND_ASSET } from "./genesis.ts";
import { type Composed, compose, copy, linked, operation, partnerOf, payeeOf, send, transferTo, type WorkloadBase } from "./sending.ts";
import type { Outcome } from "./simulated_client.ts";

/** More than anybody ever owns, within the range of amounts. */
export const TOO_MUCH = 10n ** 30n;

export function sendTransfer(workload: WorkloadBase, client: Client, atUs: number): void {
  const count = workload.stream.chance(0.2) ? workload.stream.between(2, 4) : 1;
  const operations = Array.from({ length: count }, () => transferTo(workload, payeeOf(workload, client)));
  send(workload, client, compose(workload, client.main, operations), { atUs });
}

/** Sends chains that succeed, chains that fail at a random position, and two chains in one transaction. */
export function sendLinked(workload: WorkloadBase, client: Client, atUs: number): void {
  const { stream } = workload;
  const chains = Array.from({ length: stream.chance(0.3) ? 2 : 1 }, () => {
    const chain = Array.from({ length: stream.between(2, 5) }, () => linkable(workload, client));
    if (stream.chance(0.5)) chain[stream.below(chain.length)] = transferTo(workload, payeeOf(workload, client), { amount: TOO_MUCH });
    return linked(chain);
  });
  const operations = chains.flat();
  const { nonce } = client.main;
  // Some chains resolve their own pending transfer, or create one that the chain's failure rolls back.
  const pendAt = operations.findIndex(({ kind, flags }) => kind === PEND && flags !== 0);
  const next = operations[pendAt + 1];
  if (pendAt >= 0 && next !== undefined && stream.chance(0.7)) {
    operations[pendAt + 1] = {
      ...operation("post", { account: client.main.account, reference: nonce, index: pendAt, amount: 1n }),
      flags: next.flags,
    };
  }
  send(workload, client, compose(workload, client.main, operations), { atUs });
}

const PEND = operation("pend").kind;

function linkable(workload: WorkloadBase, client: Client): Operation {
  const { stream } = workload;
  const roll = stream.below(10);
  if (roll < 7) return transferTo(workload, payeeOf(workload, client));
  if (roll === 7) return operation("openAccount", { account: freshAccount(workload), asset: stream.pick([FEE_ASSET, SECOND_ASSET]) });
  if (roll === 8) return operation("registerAsset", { asset: stream.between(1_000, 2 ** 32 - 1), amount: BigInt(stream.below(39)) });
  const amount = BigInt(stream.between(1, 500));
  return operation("pend", {
    asset: SECOND_ASSET,
    account: payeeOf(workload, client).account,
    amount,
    reference: stream.pick([0, 300, 5_000]),
  });
}

export function freshAccount({ stream }: WorkloadBase): AccountId {
  const word = (): string => stream.uint32().toString(16).padStart(8, "0");
  return (word() + word()).repeat(4) as AccountId;
}

/** What the parties do with a pending transfer, step by step. */
const FATES: Readonly<Record<string, readonly Step[]>> = {
  postAll: [{ by: "payee", act: "post" }],
  postPart: [{ by: "payer", act: "postPart" }],
  postTwice: [
    { by: "payee", act: "postPart" },
    { by: "payer", act: "postPart" },
  ],
  void: [{ by: "payee", act: "void" }],
  voidTwice: [
    { by: "payee", act: "void" },
    { by: "payee", act: "void" },
  ],
  voidThenPost: [
    { by: "payee", act: "void" },
    { by: "payer", act: "post" },
  ],
  postThenVoid: [
    { by: "payer", act: "post" },
    { by: "payee", act: "void" },
  ],
  payerVoids: [
    { by: "payer", act: "void" },
    { by: "payee", act: "post" },
  ],
  strangerPosts: [
    { by: "other", act: "post" },
    { by: "payee", act: "void" },
  ],
  postTooMuch: [
    { by: "payee", act: "postTooMuch" },
    { by: "payee", act: "post" },
  ],
  postNothing: [{ by: "payee", act: "postNothing" }],
  postLate: [{ by: "payee", act: "postLate" }],
  leave: [],
};
const FATE_NAMES = Object.keys(FATES);

interface Step {
  readonly by: "payer" | "payee" | "other";
  readonly act: "post" | "postPart" | "postTooMuch" | "postNothing" | "postLate" | "void";
}

interface Pended {
  readonly payer: Client;
  readonly payee: Client;
  readonly other: Client;
  readonly nonce: number;
  readonly amount: number;
  readonly timeToLiveMs: number;
}

export function sendPend(workload: WorkloadBase, client: Client, atUs: number): void {
  const { stream } = workload;
  if (stream.chance(0.15)) return sendOverspent(workload, client, atUs);
  const fate = stream.pick(FATE_NAMES);
  const payee = partnerOf(workload, client);
  const timeToLiveMs = fate === "postLate" || stream.chance(0.3) ? stream.between(50, 3_000) : stream.pick([0, 60_000]);
  const amount = stream.between(2, 5_000);
  const fields = { asset: stream.pick([FEE_ASSET, SECOND_ASSET]), amount: BigInt(amount), reference: timeToLiveMs };
  const kind = workload.hasReservations && amount % 2 === 0 ? "reserve" : "pend";
  const composed = compose(workload, client.main, [operation(kind, { ...fields, account: actorOf(client, payee).account })]);
  const pended: Pended = { payer: client, payee, other: partnerOf(workload, payee), nonce: composed.nonce, amount, timeToLiveMs };
  send(workload, client, composed, { atUs, onDone: (outcome) => takeStep(workload, pended, FATES[fate] ?? [], outcome) });
}

/** Reserves most of the client's balance in a pending transfer, then tries to spend half of the balance. */
function sendOverspent(workload: WorkloadBase, client: Client, atUs: number): void {
  const { account } = payeeOf(workload, client);
  const reference = workload.stream.between(50, 2_000);
  const operations = [
    operation("pend", { asset: SECOND_ASSET, account, amount: (FUNDS * 9n) / 10n, reference }),
    transferTo(workload, { account }, { asset: SECOND_ASSET, amount: FUNDS / 2n }),
  ];
  send(workload, client, compose(workload, client.main, operations), { atUs });
}

function actorOf(payer: Client, party: Client): Actor {
  return party === payer ? party.wild : party.main;
}

/** Each step starts when the previous one has any outcome. */
function takeStep(workload: WorkloadBase, pended: Pended, steps: readonly Step[], before: Outcome): void {
  const [step, ...rest] = steps;
  if (step === undefined || before.type !== "final" || before.atUs >= workload.stopsAtUs) return;
  const waitUs =
    step.act === "postLate" ? pended.timeToLiveMs * 1_000 + workload.stream.between(0, 2_000_000) : workload.stream.between(0, 300_000);
  const atUs = before.atUs + waitUs;
  if (atUs >= workload.stopsAtUs) return;
  workload.simulatedClient.later(atUs, () => {
    const client = pended[step.by];
    const actor = step.by === "payer" ? client.main : actorOf(pended.payer, client);
    const composed = compose(workload, actor, [resolution(workload, pended, step)]);
    send(workload, client, composed, { atUs, onDone: (outcome) => takeStep(workload, pended, rest, outcome) });
  });
}

function resolution({ stream }: WorkloadBase, { payer, nonce, amount }: Pended, { act }: Step): Operation {
  const name = { account: payer.main.account, reference: nonce };
  if (act === "void") return operation("void", name);
  const part = act === "postPart" ? stream.between(1, amount - 1) : act === "postTooMuch" ? amount + 1 : act === "postNothing" ? 0 : amount;
  return operation("post", { ...name, amount: BigInt(part) });
}

/** Resubmits a transaction: at once to the same or another validator, later, after finality, or from another client. */
export function sendDuplicate(workload: WorkloadBase, client: Client, atUs: number): void {
  const { stream, simulatedClient, recent } = workload;
  const old = recent.length > 0 && stream.chance(0.3) ? stream.pick(recent) : undefined;
  if (old !== undefined) return copy(workload, client, old.bytes, { atUs });
  const composed = compose(workload, client.main, [transferTo(workload, payeeOf(workload, client))]);
  const validator = simulatedClient.pickValidator(atUs);
  send(workload, client, composed, { atUs, validator, onDone: (outcome) => copyAfter(workload, client, composed, outcome) });
  const copies = stream.between(1, 3);
  for (let count = 0; count < copies; count++) {
    const isHere = stream.chance(0.3);
    const laterUs = stream.chance(0.5) ? 0 : stream.between(1_000, 3_000_000);
    copy(workload, client, composed.bytes, { atUs: atUs + laterUs, ...(isHere ? { validator } : {}) });
  }
}

function copyAfter(workload: WorkloadBase, client: Client, composed: Composed, outcome: Outcome): void {
  if (outcome.atUs < workload.stopsAtUs)
    copy(workload, client, composed.bytes, { atUs: outcome.atUs + workload.stream.between(0, 1_000_000) });
}
