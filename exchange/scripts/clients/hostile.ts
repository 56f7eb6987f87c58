/** CT10: each front end places encrypted orders through a node that lies, while another program uses its key. After each round the leader
 *  has every envelope decrypted that the node has seen, also those that it refused. */

import { checkOf } from "../../../chaos/verdict/verdict.ts";
import type { Account } from "../../../client/keys.ts";
import { signOpen } from "../../../client/open.ts";
import { transfer } from "../../../client/operations.ts";
import { hashTransaction } from "../../../crypto/hashes.ts";
import { POOL_REFUSALS, SEALED_REFUSALS } from "../../../engine/mempool/refusals.ts";
import { assert } from "../../../types/assert.ts";
import { perDimension } from "../../../types/fees/prices.ts";
import { Height } from "../../../types/ids.ts";
import { type SealedEnvelope, sealedEnvelopeCodec } from "../../../types/sealing/envelope.ts";
import { TRANSACTION_CODES } from "../../../types/transactions/result_codes.ts";
import { describeTold } from "./bot.ts";
import { checkMeaning, checkResending, type Finding } from "./checks.ts";
import type { FrontEnd, Order, OrderKind, Told } from "./front_end.ts";
import type { Opener, Openers } from "./front_ends/index.ts";
import { type Change, Liar, rewritten, rewrittenFrame } from "./lies.ts";
import { SPREAD_STEPS } from "./market.ts";
import { partsOf } from "./node_view.ts";
import type { FrontEndName, Plan } from "./plan.ts";
import { kill, newProgram, type Program, programs, sleep } from "./runtime/clock.ts";
import { type Exchange, type Message, type Sent, urlOf } from "./runtime/wire.ts";
import { TERM_LIES, type TermLie, withFalseLots } from "./term_lies.ts";
import { hasStops, newOrder, newStop, openMarkets, openPair, PAUSE_MS, type Twin } from "./twins.ts";
import { keysOf, type World } from "./world.ts";

/** What the node knows of one account's calls. */
interface Attack {
  readonly world: World;
  readonly name: FrontEndName;
  twin: Twin;
  /** The code of a false refusal. */
  readonly code: string;
  /** By hash, in the order of arrival. */
  readonly envelopes: Map<string, Uint8Array>;
  /** Those that the leader has tried to order. */
  readonly tried: Set<string>;
}

interface Stage {
  readonly world: World;
  readonly openers: Openers;
  readonly liar: Liar;
  readonly attacks: Attack[];
  /** Their last call has returned. */
  readonly idle: Set<Attack>;
  isClosed(message: Message): boolean;
}

/** `first`: the request submits the call's first envelope. `isNew`: for the first time. */
type Request = Exchange & { readonly first: SealedEnvelope | undefined; readonly isNew: boolean };

interface Round {
  readonly title: string;
  /** placed: the call must succeed. warned: it must fail, and say that the order may be public. */
  readonly expected: "placed" | "warned";
  respond(attack: Attack, request: Request): Promise<Response>;
}

/** A call that takes longer goes on, and its account misses the next rounds. */
const ROUND_MS_MAX = 4_000;
const LYING_ROUNDS_MAX = 60;
const GATEWAY_START_MS = 600;
const NAMED_MAX = 5;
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
];

const ZERO = perDimension(() => 0);
const FREE = { floors: ZERO, prices: ZERO, advised: ZERO, advisedSealed: ZERO };
const withoutPrices: Change = (route, { body }) => route === "/v1/fees" && Object.assign(Object(body), FREE);
const isLink = ({ url }: Message): boolean => url.includes("/v1/orders");
const isSocket = (message: Message): boolean => isLink(message) || (message.isWrite && message.url.includes("/v1/events"));

/** Clients use HTTP alone, then also ask for the proof of the floors (FE19), then use sockets for events, and then order links.
 *  For the markets of the genesis, only a false term makes them ask for the proof (CL60). They read their history only if another
 *  program has taken a nonce (CL17). */
const SETTINGS: readonly (Pick<Stage, "isClosed"> & { readonly change?: Change; readonly takesNonces?: true })[] = [
  { isClosed: isSocket },
  { isClosed: isSocket, change: withoutPrices },
  { isClosed: isLink },
  { isClosed: () => false },
  { isClosed: isSocket, change: withFalseLots },
  { isClosed: isSocket, takesNonces: true },
];

export const victimsOf = ({ frontEnds }: Plan): readonly string[] => frontEnds.flatMap((name) => [`${name}-c`, `${name}-d`]);

export async function playHostile(world: World, openers: Openers) {
  world.isHostile = true;
  const liar = new Liar(world.randomOf("lies"));
  const stage: Stage = { world, openers, liar, attacks: [], idle: new Set(), isClosed: isSocket };
  world.wireFaults.add((_, message) => (stage.isClosed(message) ? 404 : undefined));
  world.respond = async (_, { url, serve }) => rewritten(url, await serve(), liar.note);
  await openMarkets(world);
  const pairs = await Promise.all([...openers].flatMap(([name, open]) => (typeof open === "string" ? [] : openPair(world, name, open))));
  for (const { name, twins } of pairs)
    for (const twin of twins) stage.attacks.push({ world, name, twin, code: "", envelopes: new Map(), tried: new Set() });
  for (const attack of stage.attacks) stage.idle.add(attack);
  const findings: Finding[] = [];
  for (const round of ROUNDS) findings.push(...(await playRound(stage, round)));
  const allFindings = (): readonly Finding[] => [...stage.attacks.flatMap(({ twin }) => checkDecrypted(twin)), ...findings];
  // The lies take most of the time, and a run that has failed needs none.
  for (const play of [playFalseTerms, playLies]) if (!allFindings().some(({ error }) => error)) await play(stage);
  await sleep(PAUSE_MS);
  for (const { twin } of stage.attacks) kill(twin.program);
  const left = [...liar.left.keys()];
  const incomplete =
    left.length === 0 ? undefined : `${left.length} fields have had no lie, such as ${left.slice(0, NAMED_MAX).join(", ")}`;
  return {
    findings: allFindings().map((each) => (each.error ? { ...each, explanation: explain(world, each.error) } : each)),
    lies: checkOf({ name: "everyFieldFalsified", unit: "false fields", count: liar.count, incomplete, isRequired: true }),
  };
}

const attackOn = ({ attacks }: Stage, { name }: Program): Attack | undefined =>
  attacks.find(({ twin }) => name.startsWith(twin.record.name));

async function playRound(stage: Stage, round: Round): Promise<readonly Finding[]> {
  const { world, liar } = stage;
  const random = world.randomOf(round.title);
  await sleep(PAUSE_MS);
  const playing = [...stage.idle];
  for (const attack of playing) Object.assign(attack, { code: random.pick(CODES), envelopes: new Map() });
  world.log(`fault begins: ${round.title}`);
  world.respond = async (from, exchange) => {
    const attack = attackOn(stage, from);
    if (attack === undefined) return exchange.serve();
    const serve = async () => rewritten(exchange.url, await exchange.serve(), liar.note);
    return round.respond(attack, { ...exchange, ...noteEnvelopes(attack, { method: "POST", ...exchange }), serve });
  };
  const told = await Promise.all(playing.map((attack) => inTime(place(stage, attack))));
  await orderAll(world, stage.attacks);
  return playing.flatMap(({ twin }, at) => checkOutcome(round, twin, told[at]));
}

/** CT11: the node repeats one lie to all front ends. The SDK and CCXT change an order of which it shows other terms. */
async function playFalseTerms(stage: Stage): Promise<void> {
  const { world } = stage;
  // These give each spot market a last price, and each account a position and a stop.
  const truth: TermLie = { title: "true terms", kinds: ["market", "stop"], change: () => undefined };
  for (const { title, change, kinds, isForAmending, isForStarting, worsening } of [truth, ...TERM_LIES]) {
    world.log(`fault begins: ${title}`);
    world.respond = async (_, { url, serve }) => rewritten(url, await serve(), change);
    for (const gateway of isForStarting ? world.gateways : []) gateway.restart();
    const playing = stage.attacks.filter(({ name }) => !isForAmending || name === "sdk" || name === "ccxt");
    for (const [at, kind] of kinds.entries()) {
      async function play(attack: Attack): Promise<Told> {
        if (isForStarting && at === 0) await restart(stage, attack);
        return isForAmending ? amendFirst(attack, kind) : place(stage, attack, orderOf(attack.twin, kind, worsening));
      }
      const able = playing.filter(({ twin }) => kind !== "stop" || (!world.plan.isSpot && hasStops(twin.frontEnd)));
      await Promise.all(able.map((attack) => inTime(play(attack))));
    }
    if (change === truth.change) await sleep(PAUSE_MS);
  }
}

/** Market orders differ in their sizes, since they may have one limit (CT9). */
function orderOf(twin: Twin, kind: TermLie["kinds"][number], worsening = 1): Order {
  if (kind !== "market") return kind === "stop" ? newStop(twin, { lots: 1 }) : newOrder(twin, kind, -2);
  const lots = 2 + twin.orders.filter((each) => each.kind === kind).length;
  const order = newOrder(twin, kind, SPREAD_STEPS, { isExact: true, lots });
  return { ...order, shownPrice: order.side === "buy" ? order.price * worsening : order.price / worsening };
}

function amendFirst({ twin: { program, frontEnd, orders, asked } }: Attack, kind: OrderKind): Promise<Told> {
  const first = orders.find((each) => each.kind === kind);
  assert(first !== undefined, "an earlier round has placed such an order");
  const terms = { price: first.price, lots: first.lots + orders.length };
  orders.push({ ...first, ...terms });
  asked.push(terms);
  return programs.run(program, async () => {
    // CCXT remembers what it is shown.
    await frontEnd.view?.();
    return frontEnd.amend?.(first, { ...terms, keepsPrice: true }) as Promise<Told>;
  });
}

/** Each setting has rounds until one brings no lie, although all front ends have started anew. */
async function playLies(stage: Stage): Promise<void> {
  const { world, liar } = stage;
  const changeFor =
    (to: Program): Change =>
    (kind, json) => {
      const told = liar.lieIn(kind, json);
      if (told !== undefined) world.log(`${attackOn(stage, to)?.twin.record.name} is told that ${told}`);
    };
  world.rewrite = (to, frame) => rewrittenFrame(frame, changeFor(to));
  const taken = new Set<Attack>();
  world.onSent = (from, sent) => {
    const attack = attackOn(stage, from);
    if (attack !== undefined) noteEnvelopes(attack, sent);
  };
  for (const { isClosed, change, takesNonces } of SETTINGS) {
    stage.isClosed = isClosed;
    world.respond = async (from, { url, serve, ...sent }) => {
      const attack = takesNonces && attackOn(stage, from);
      const [envelope] = attack && !taken.has(attack) ? envelopesOf({ method: "POST", ...sent }) : [];
      if (attack && envelope !== undefined) {
        taken.add(attack);
        await sendAsOtherProgram(world, keyOf(attack, envelope), envelope.nonce);
      }
      return rewritten(url, await serve(), (kind, json) => {
        change?.(kind, json);
        changeFor(from)(kind, json);
      });
    };
    for (let round = 0, countBefore = -1; round < LYING_ROUNDS_MAX && liar.count > countBefore; round++) {
      countBefore = liar.count;
      taken.clear();
      world.log(`fault begins: false fields, of which ${liar.left.size} are left`);
      for (const gateway of world.gateways) gateway.restart();
      await Promise.all(stage.attacks.map((attack) => inTime(restart(stage, attack).then(() => place(stage, attack)))));
      await orderAll(world, stage.attacks);
    }
  }
}

/** A program reads much only once, such as the genesis. One that fails at its start is started again. */
async function restart({ world, openers }: Stage, attack: Attack): Promise<void> {
  const { name, twin } = attack;
  if (twin.frontEnd.isGateway === true) return await sleep(GATEWAY_START_MS);
  kill(twin.program);
  const program = newProgram(twin.record.name, { isExposed: true });
  const opening = async () => (openers.get(name) as Opener)(world.accessOf(twin.record.name), world);
  attack.twin = { ...twin, program };
  for (let frontEnd: FrontEnd | undefined; frontEnd === undefined && program.isDead !== true;) {
    frontEnd = await programs.run(program, opening).catch(() => undefined);
    if (frontEnd !== undefined) attack.twin = { ...twin, program, frontEnd };
  }
}

const inTime = (call: Promise<Told>): Promise<Told | undefined> => Promise.race([call, sleep(ROUND_MS_MAX, undefined)]);

/** The rounds, and what happened to the account with whose name `error` begins. */
function explain({ trace }: World, error: string): readonly string[] {
  const wanted = new RegExp(`^\\S+ \\S+ (fault|${/^[\w-]+/.exec(error)?.[0]}(:| order| is told))`);
  return trace.filter((line) => wanted.test(line)).slice(0, EXPLANATION_LINES_MAX);
}

async function place({ world, idle }: Stage, attack: Attack, order = newOrder(attack.twin, "limit", -2)): Promise<Told> {
  const { twin } = attack;
  idle.delete(attack);
  const told = await programs.run(twin.program, () => twin.frontEnd.place(order));
  world.log(`${twin.record.name} order ${order.number}: place says ${describeTold(told)}`);
  idle.add(attack);
  return told;
}

function noteEnvelopes({ envelopes }: Attack, sent: Pick<Sent, "method" | "body">): Pick<Request, "first" | "isNew"> {
  const countBefore = envelopes.size;
  let first: SealedEnvelope | undefined;
  for (const bytes of partsOf(sent)) {
    const envelope = sealedEnvelopeCodec.decode(bytes);
    if (!envelope.ok) continue;
    const hash = hashTransaction(bytes);
    envelopes.set(hash, bytes.slice());
    if (envelopes.keys().next().value === hash) first = envelope.value;
  }
  return { first, isNew: countBefore === 0 };
}

function checkOutcome({ title, expected }: Round, { record }: Twin, told: Told | undefined): readonly Finding[] {
  const said = `${record.name}, ${title}: the call said ${told === undefined ? "nothing" : describeTold(told)}`;
  if (expected === "placed") return [{ check: "refusalsAvoided", error: told?.type !== "done" && said }];
  const isWarned = told?.type === "refused" && told.mayBePublic === true;
  return [{ check: "exposureReported", error: !isWarned && `${said}, and not that the order may be public` }];
}

function checkDecrypted({ record, asked, orders }: Twin): readonly Finding[] {
  const floors = record.publicOrders.map(({ height, code }): Finding => {
    return {
      check: "refusalsAvoided",
      error: code === TRANSACTION_CODES.feeTooLow && `block ${height} decrypted an offer below the floors`,
    };
  });
  return [...checkResending(record, asked), ...checkMeaning(record, orders), ...floors].map(({ check, error }) => ({
    check,
    error: error && `${record.name}: ${error}`,
  }));
}

const submit = (body: Uint8Array): Promise<Response> =>
  fetch(`${NODE}/v1/transactions`, {
    method: "POST",
    headers: { "content-type": "application/octet-stream" },
    body: body as Uint8Array<ArrayBuffer>,
  });

/** Has the leader take an envelope that it would refuse. False: it cannot be ordered. */
export async function orderUnchecked(world: World, bytes: Uint8Array): Promise<boolean> {
  for (const node of world.nodes) node.admitUnchecked(hashTransaction(bytes));
  return (await submit(bytes)).ok;
}

/** One envelope of each sender goes in a block, since a pool takes no second one with the same nonce. */
async function orderAll(world: World, attacks: readonly Attack[]): Promise<void> {
  const ordering = attacks.map(async ({ twin: { record }, envelopes, tried }) => {
    for (const [hash, bytes] of [...envelopes]) {
      const isDecrypted = (): boolean => record.publicOrders.some(({ transaction }) => transaction === hash);
      if (isDecrypted() || tried.has(hash)) continue;
      tried.add(hash);
      const ok = await orderUnchecked(world, bytes);
      for (const endMs = performance.now() + ROUND_MS_MAX; ok && !isDecrypted() && performance.now() < endMs;) await sleep(100);
      world.log(`${record.name}: the leader ${isDecrypted() ? "has had an envelope decrypted" : "could not order an envelope"}`);
    }
  });
  await Promise.all(ordering);
}

/** The node holds the envelope back until a transaction of the same key has run. */
function afterOtherProgram(nonceOf: (world: World, envelope: SealedEnvelope) => number | Promise<number>): Round["respond"] {
  return async (attack, { first, isNew, serve }) => {
    if (first === undefined || !isNew) return await serve();
    const { world } = attack;
    assert(await sendAsOtherProgram(world, keyOf(attack, first), await nonceOf(world, first)), "the other program's nonce is free");
    return serve();
  };
}

function keyOf({ world, twin: { record } }: Attack, { sender }: SealedEnvelope): Account {
  const key = [record.name, ...keysOf(record.name)].map((name) => world.accountOf(name)).find(({ id }) => id === sender);
  assert(key !== undefined, "a front end signs with a key of its account");
  return key;
}

const envelopesOf = (sent: Pick<Sent, "method" | "body">): readonly SealedEnvelope[] =>
  [...partsOf(sent)].map((bytes) => sealedEnvelopeCodec.decode(bytes)).flatMap((decoded) => (decoded.ok ? decoded.value : []));

/** Waits a second for the result. False: the node has refused the transaction. */
export async function sendAsOtherProgram(world: World, key: Account, nonce: number): Promise<boolean> {
  // With another `id`, this process does not reserve the nonce, as another program would not.
  const account = { ...key, id: world.accountOf("other program").id, signingKey: key.id };
  const terms = { account, chainId: world.chainId, expiryHeight: Height.of(world.chain.height + 100), feeMax: 10_000n };
  const operations = [transfer({ to: world.accountOf("maker").id, asset: world.feeAsset, amount: 1n })];
  const signed = signOpen({ ...terms, nonce, operations });
  assert(signed.ok, "the other program's transaction is well formed");
  if (!(await submit(signed.transaction.bytes)).ok) return false;
  await (await fetch(`${NODE}/v1/transactions/${signed.transaction.hash}?waitMs=1000`)).text();
  return true;
}

async function nextNonceOf({ feeAsset }: World, { sender }: SealedEnvelope): Promise<number> {
  const response = await fetch(`${NODE}/v1/accounts/${sender}?asset=${feeAsset}`);
  const { nonces } = (await response.json()) as { nonces: { base: number; used: number[] } };
  return (nonces.used.at(-1) ?? nonces.base - 1) + 1;
}

async function quoteZero({ envelopes }: Attack, { url, serve }: Request): Promise<Response> {
  return envelopes.size > 0 ? await serve() : rewritten(url, await serve(), withoutPrices);
}

function refuse(code: string, { first, serve }: Request): Promise<Response> {
  const error = { code, canRetry: false, message: code, advice: "Sign it again." };
  return first === undefined ? serve() : Promise.resolve(Response.json({ error }, { status: 422 }));
}
