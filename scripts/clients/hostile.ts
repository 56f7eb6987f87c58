/** CT10: each front end places encrypted orders through a node that lies, while another program uses its key. After each round the leader
 *  has every envelope decrypted that the node has seen, also those that it refused. */

import { signOpen } from "../../client/open.ts";
import { transfer } from "../../client/operations.ts";
import { hashTransaction } from "../../crypto/hashes.ts";
import { POOL_REFUSALS, SEALED_REFUSALS } from "../../engine/mempool/refusals.ts";
import { assert } from "../../types/assert.ts";
import { perDimension } from "../../types/fees/prices.ts";
import { Height } from "../../types/ids.ts";
import { type SealedEnvelope, sealedEnvelopeCodec } from "../../types/sealing/envelope.ts";
import { TRANSACTION_CODES } from "../../types/transactions/result_codes.ts";
import { describeTold } from "./bot.ts";
import { checkResending, type Finding } from "./checks.ts";
import type { Told } from "./front_end.ts";
import type { Openers } from "./front_ends/index.ts";
import { Liar, rewritten } from "./lies.ts";
import { transactionsOf } from "./node_view.ts";
import type { Plan } from "./plan.ts";
import { kill, programs, sleep } from "./runtime/clock.ts";
import { type Exchange, urlOf } from "./runtime/wire.ts";
import { newOrder, openMarkets, openPair, PAUSE_MS, type Twin } from "./twins.ts";
import { keysOf, type World } from "./world.ts";

/** What the node knows of one call. */
interface Attack {
  readonly world: World;
  readonly twin: Twin;
  readonly liar: Liar;
  /** The code of a false refusal. */
  readonly code: string;
  /** By hash, in the order of arrival. */
  readonly envelopes: Map<string, Uint8Array>;
}

/** `first`: the request submits the call's first envelope. `isNew`: for the first time. */
type Request = Exchange & { readonly first: SealedEnvelope | undefined; readonly isNew: boolean };

interface Round {
  readonly title: string;
  /** placed: the call must succeed. warned: it must fail, and say that the order may be public. */
  readonly expected?: "placed" | "warned";
  respond(attack: Attack, request: Request): Promise<Response>;
}

/** A call that takes longer goes on, and its account misses the next rounds. */
const ROUND_MS_MAX = 4_000;
const LYING_ROUNDS_MAX = 60;
const EXPLANATION_LINES_MAX = 100;
const NODE = urlOf("v0");
const CODES = [...new Set([TRANSACTION_CODES, POOL_REFUSALS, SEALED_REFUSALS].flatMap(Object.keys))];

const ROUNDS: readonly Round[] = [
  { title: "an honest node", expected: "placed", respond: (_, { serve }) => serve() },
  // This follows a success, so that the nonce is a counted one (CL26).
  { title: "another program takes the order's nonce", expected: "warned", respond: afterOtherProgram((_, { nonce }) => nonce) },
  { title: "another program takes the next nonce", expected: "placed", respond: afterOtherProgram(nextNonceOf) },
  { title: "prices of 0", expected: "placed", respond: quoteZero },
  { title: "a false feeTooLow", expected: "warned", respond: (_, request) => refuse("feeTooLow", request) },
  { title: "a false refusal", expected: "warned", respond: ({ code }, request) => refuse(code, request) },
  ...Array.from({ length: LYING_ROUNDS_MAX }, () => ({ title: "false fields", respond: lie })),
];

export const victimsOf = ({ frontEnds }: Plan): readonly string[] => frontEnds.flatMap((name) => [`${name}-c`, `${name}-d`]);

export async function playHostile(world: World, openers: Openers): Promise<readonly Finding[]> {
  // The node lies only over HTTP.
  world.wireFaults.add((_, { url }) => (url.includes("/v1/orders") ? 404 : undefined));
  await openMarkets(world);
  const pairs = await Promise.all([...openers].flatMap(([name, open]) => (typeof open === "string" ? [] : openPair(world, name, open))));
  const all = pairs.flatMap(({ twins }) => twins);
  const random = world.randomOf("refusals");
  const liar = new Liar(world.randomOf("lies"));
  const idle = new Set(all);
  const findings: Finding[] = [];
  const attacks = new Map<Twin, Attack>();
  for (const round of ROUNDS) {
    const liesBefore = liar.falsified.size;
    await sleep(PAUSE_MS);
    const playing = [...idle].map((twin): Attack => ({ world, twin, liar, code: random.pick(CODES), envelopes: new Map() }));
    for (const attack of playing) attacks.set(attack.twin, attack);
    world.log(`fault begins: ${round.title}`);
    world.respond = ({ name }, exchange) => {
      const attack = attacks.get(all.find(({ record }) => name.startsWith(record.name)) as Twin);
      return attack === undefined ? exchange.serve() : round.respond(attack, noteEnvelopes(attack, exchange));
    };
    const told = await Promise.all(playing.map(({ twin }) => Promise.race([place(world, twin, idle), sleep(ROUND_MS_MAX, undefined)])));
    await orderAll(world, [...attacks.values()]);
    findings.push(...playing.flatMap(({ twin }, at) => checkOutcome(round, twin, told[at])));
    if (round.respond === lie && liar.falsified.size === liesBefore) break;
  }
  await sleep(PAUSE_MS);
  world.log(`the node has lied in ${liar.falsified.size} of ${liar.seen.size} fields`);
  for (const { program } of all) kill(program);
  return [...all.flatMap(checkDecrypted), ...findings].map((each) =>
    each.error ? { ...each, explanation: explain(world, each.error) } : each,
  );
}

/** The rounds, and what happened to the account with whose name `error` begins. */
function explain({ trace }: World, error: string): readonly string[] {
  const wanted = new RegExp(`^\\S+ \\S+ (fault|${/^[\w-]+/.exec(error)?.[0]}(:| order| is told))`);
  return trace.filter((line) => wanted.test(line)).slice(0, EXPLANATION_LINES_MAX);
}

async function place(world: World, twin: Twin, idle: Set<Twin>): Promise<Told> {
  idle.delete(twin);
  const order = newOrder(twin, "limit", -2);
  const told = await programs.run(twin.program, () => twin.frontEnd.place(order));
  world.log(`${twin.record.name} order ${order.number}: place says ${describeTold(told)}`);
  idle.add(twin);
  return told;
}

function noteEnvelopes({ envelopes }: Attack, exchange: Exchange): Request {
  const countBefore = envelopes.size;
  let first: SealedEnvelope | undefined;
  for (const bytes of exchange.body === undefined ? [] : transactionsOf(exchange.body)) {
    const envelope = sealedEnvelopeCodec.decode(bytes);
    if (!envelope.ok) continue;
    const hash = hashTransaction(bytes);
    envelopes.set(hash, bytes.slice());
    if (envelopes.keys().next().value === hash) first = envelope.value;
  }
  return { ...exchange, first, isNew: countBefore === 0 };
}

function checkOutcome({ title, expected }: Round, { record }: Twin, told: Told | undefined): readonly Finding[] {
  const said = `${record.name}, ${title}: the call said ${told === undefined ? "nothing" : describeTold(told)}`;
  if (expected === "placed") return [{ check: "refusalsAvoided", error: told?.type !== "done" && said }];
  const isWarned = told?.type === "refused" && told.mayBePublic === true;
  return expected === "warned" ? [{ check: "exposureReported", error: !isWarned && `${said}, and not that the order may be public` }] : [];
}

function checkDecrypted({ record, asked }: Twin): readonly Finding[] {
  const floors = record.publicOrders.map(({ height, code }): Finding => {
    return {
      check: "refusalsAvoided",
      error: code === TRANSACTION_CODES.feeTooLow && `block ${height} decrypted an offer below the floors`,
    };
  });
  return [...checkResending(record, asked), ...floors].map(({ check, error }) => ({ check, error: error && `${record.name}: ${error}` }));
}

const submit = (body: Uint8Array): Promise<Response> =>
  fetch(`${NODE}/v1/transactions`, { method: "POST", headers: { "content-type": "application/octet-stream" }, body });

/** One envelope of each sender goes in a block, since a pool takes no second one with the same nonce. */
async function orderAll(world: World, attacks: readonly Attack[]): Promise<void> {
  const ordering = attacks.map(async ({ twin: { record }, envelopes }) => {
    for (const [hash, bytes] of [...envelopes]) {
      const isDecrypted = (): boolean => record.publicOrders.some(({ transaction }) => transaction === hash);
      if (isDecrypted()) continue;
      for (const node of world.nodes) node.admitUnchecked(hash);
      const { ok } = await submit(bytes);
      for (const endMs = performance.now() + ROUND_MS_MAX; ok && !isDecrypted() && performance.now() < endMs; ) await sleep(100);
      world.log(`${record.name}: the leader ${isDecrypted() ? "has had an envelope decrypted" : "could not order an envelope"}`);
    }
  });
  await Promise.all(ordering);
}

/** The node holds the envelope back until a transaction of the same key has run. */
function afterOtherProgram(nonceOf: (world: World, envelope: SealedEnvelope) => number | Promise<number>): Round["respond"] {
  return async ({ world, twin: { record } }, { first, isNew, serve }) => {
    if (first === undefined || !isNew) return await serve();
    const key = [record.name, ...keysOf(record.name)].map((name) => world.accountOf(name)).find(({ id }) => id === first.sender);
    assert(key !== undefined, "a front end signs with a key of its account");
    // With another `id`, this process does not reserve the nonce, as another program would not.
    const account = { ...key, id: world.accountOf("other program").id, signingKey: key.id };
    const terms = { account, chainId: world.chainId, expiryHeight: Height.of(world.chain.height + 100), feeMax: 10_000n };
    const operations = [transfer({ to: world.accountOf("maker").id, asset: world.feeAsset, amount: 1n })];
    const signed = signOpen({ ...terms, nonce: await nonceOf(world, first), operations });
    assert(signed.ok, "the other program's transaction is well formed");
    assert((await submit(signed.transaction.bytes)).ok, "the other program's nonce is free");
    await (await fetch(`${NODE}/v1/transactions/${signed.transaction.hash}?waitMs=1000`)).json();
    return serve();
  };
}

async function nextNonceOf({ feeAsset }: World, { sender }: SealedEnvelope): Promise<number> {
  const response = await fetch(`${NODE}/v1/accounts/${sender}?asset=${feeAsset}`);
  const { nonces } = (await response.json()) as { nonces: { base: number; used: number[] } };
  return (nonces.used.at(-1) ?? nonces.base - 1) + 1;
}

async function quoteZero({ envelopes }: Attack, { url, serve }: Request): Promise<Response> {
  if (!url.includes("/v1/fees") || envelopes.size > 0) return await serve();
  const zero = perDimension(() => 0);
  return rewritten(await serve(), (json) => Object.assign(json, { floors: zero, prices: zero, advised: zero, advisedSealed: zero }));
}

function refuse(code: string, { first, serve }: Request): Promise<Response> {
  const error = { code, canRetry: false, message: code, advice: "Sign it again." };
  return first === undefined ? serve() : Promise.resolve(Response.json({ error }, { status: 422 }));
}

async function lie({ world, twin, liar }: Attack, { url, serve }: Request): Promise<Response> {
  return rewritten(await serve(), (json) => {
    const told = liar.lieIn(url, json);
    if (told !== undefined) world.log(`${twin.record.name} is told that ${told}`);
  });
}
