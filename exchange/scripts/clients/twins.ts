/** CT8: two accounts use each front end at the same moments, with orders that differ in market, side, size and price. Until such an order
 *  is final, the node must get the same from both. */

import { assert } from "../../../types/assert.ts";
import { placeOrder, withdraw } from "../../client/market_operations.ts";
import { markets } from "../../client/markets/index.ts";
import { readMarkets } from "../../client/terms.ts";
import { margin } from "../../modules/margin/client/index.ts";
import { oracles } from "../../modules/oracles/client/index.ts";
import { describeTold } from "./bot.ts";
import { type AccountRecord, tickOf } from "./chain_record.ts";
import { checkResending, type Finding } from "./checks.ts";
import { type FrontEnd, type Order, type OrderKind, PRICE_STEP, type Terms, type Told } from "./front_end.ts";
import type { Opener, Openers } from "./front_ends/index.ts";
import { FIRST_PRICE, ignoreRefusal, REPORT_MS_MAX, SPREAD_STEPS, UNPROVEN } from "./market.ts";
import { describeSent, findExtra, type Seen, within } from "./node_view.ts";
import type { FrontEndName, Plan } from "./plan.ts";
import { kill, newProgram, type Program, programs, sleep } from "./runtime/clock.ts";
import type { World } from "./world.ts";

export interface Twin {
  readonly record: AccountRecord;
  readonly isSecond: boolean;
  readonly program: Program;
  readonly frontEnd: FrontEnd;
  readonly sent: Seen[];
  readonly orders: Order[];
  readonly asked: Terms[];
}

interface Pair {
  readonly name: FrontEndName;
  readonly twins: readonly Twin[];
}

interface Round {
  readonly title: string;
  /** Undefined: all take part. */
  readonly isFor?: (frontEnd: FrontEnd, name: FrontEndName) => boolean;
  /** The twin's money is withdrawn while its order is on the way. */
  readonly losesMoney?: boolean;
  play(twin: Twin): Promise<Told>;
}

/** Longer than a client trusts what it has read about a symbol. */
export const PAUSE_MS = 1_100;
/** More than a twin deposits. */
const UNFUNDED_LOTS = 20_000;
const MAKER_LOTS = 500;
const LINE_LENGTH_MAX = 160;

export const hasStops = ({ kinds }: FrontEnd): boolean => kinds.includes("stop");

const FIRST_ROUNDS: readonly Round[] = [
  // An amendment shows which open order it changes, so that one is the same for both.
  { title: "an equal order", play: (twin) => twin.frontEnd.place(newOrder({ ...twin, isSecond: false }, "limit", -2)) },
  { title: "an amendment", isFor: ({ amend }) => amend !== undefined, play: amendFirst },
  { title: "a limit order", play: (twin) => twin.frontEnd.place(newOrder(twin, "limit", -2)) },
  { title: "a market order", play: (twin) => twin.frontEnd.place(newOrder(twin, "market", SPREAD_STEPS, { isExact: true })) },
];

const SPOT_ROUNDS: readonly Round[] = [
  {
    title: "an order that needs a deposit",
    isFor: (_, name) => name === "sdk",
    play: (twin) => twin.frontEnd.place(newOrder(twin, "limit", -2, twin.isSecond ? { lots: UNFUNDED_LOTS } : {})),
  },
  { title: "an order whose money is withdrawn", losesMoney: true, play: (twin) => twin.frontEnd.place(newOrder(twin, "limit", -2)) },
];

const PERPETUAL_ROUNDS: readonly Round[] = [
  {
    title: "a bracket",
    isFor: ({ hasBrackets }) => hasBrackets === true,
    play: (twin) => twin.frontEnd.place(newOrder(twin, "limit", -2, { exits: [newStop(twin)] })),
  },
  {
    title: "an order and a stop in one call",
    isFor: ({ placeAll }) => placeAll !== undefined,
    play: ({ frontEnd, ...twin }) => frontEnd.placeAll?.([newOrder(twin, "limit", -2), newStop(twin)]) as Promise<Told>,
  },
  { title: "an order, and a stop before its result", isFor: hasStops, play: placeAndProtect },
  {
    title: "a close",
    isFor: ({ kinds }) => kinds.includes("close"),
    play: (twin) => twin.frontEnd.place(newOrder(twin, "close", 2, { side: twin.isSecond ? "buy" : "sell" })),
  },
];

export const twinsOf = ({ frontEnds }: Plan): readonly string[] => frontEnds.flatMap((name) => [`${name}-a`, `${name}-b`]);

export async function playTwins(world: World, openers: Openers): Promise<readonly Finding[]> {
  await openMarkets(world);
  const pairs = await Promise.all([...openers].flatMap(([name, open]) => (typeof open === "string" ? [] : openPair(world, name, open))));
  const all = pairs.flatMap(({ twins }) => twins);
  world.onSent = ({ name }, sent) => {
    const twin = all.find(({ record }) => name.startsWith(record.name));
    twin?.sent.push({ ms: performance.now(), height: world.chain.height, text: describeSent(sent, twin.record.keys) });
  };
  const findings: Finding[] = [];
  for (const round of [...FIRST_ROUNDS, ...(world.plan.isSpot ? SPOT_ROUNDS : PERPETUAL_ROUNDS)]) {
    const playing = pairs.filter(({ name, twins }) => twins.every(({ frontEnd }) => round.isFor?.(frontEnd, name) ?? true));
    await sleep(PAUSE_MS);
    // An idle leader would propose the first twin's order alone, and their timers would drift apart. After a block it waits for both.
    for (const { height } = world.chain; world.chain.height === height;) await sleep(50);
    if (round.losesMoney) world.wireFaults.add((_, { isWrite }) => (isWrite ? "lateRequest" : undefined));
    findings.push(...(await Promise.all(playing.map((pair) => playRound(world, pair, round)))));
    world.wireFaults.clear();
  }
  for (const { record, asked, program } of all) {
    for (const { error, check } of checkResending(record, asked)) findings.push({ check, error: error && `${record.name}: ${error}` });
    kill(program);
  }
  return findings;
}

export async function openPair(world: World, name: FrontEndName, open: Opener): Promise<Pair> {
  const opening = world.records
    .filter((record) => record.name.startsWith(name))
    .map(async (record, at): Promise<Twin> => {
      const program = newProgram(record.name, { isExposed: true });
      // Both draw the same options.
      const frontEnd = await programs.run(program, () => open({ ...world.accessOf(record.name), random: world.randomOf(name) }, world));
      return { record, isSecond: at === 1, program, frontEnd, sent: [], orders: [], asked: [] };
    });
  return { name, twins: await Promise.all(opening) };
}

async function playRound(world: World, { name, twins }: Pair, round: Round): Promise<Finding> {
  const [startMs, startHeight] = [performance.now(), world.chain.height];
  const counts = twins.map(({ orders }) => orders.length);
  const calls = twins.map((twin) => programs.run(twin.program, () => round.play(twin)));
  if (round.losesMoney) await Promise.all(twins.map(({ record }) => withdrawAll(world, record)));
  const told = (await Promise.all(calls)).map(describeTold).join(" and ");
  world.log(`${name} twins: ${round.title} says ${told}`);
  const firsts = twins.map(({ record }) => record.publicOrders.find(({ height }) => height > startHeight));
  const failing = (fact: Finding["error"]): Finding => ({ check: "staysSecret", error: fact && `${name}, ${round.title}: ${fact}` });
  if (!firsts.every((first) => first?.isSealed)) return failing(`no block has decrypted both orders, and the calls said ${told}`);
  const finalHeight = Math.min(...firsts.map((first) => first?.height ?? 0));
  // A stop in a ciphertext of its own may be decrypted before its entry.
  const isStopEarly = twins.some(({ record, orders }, at) =>
    orders.slice(counts[at]).some(({ number }) => record.order(number).placements.some(({ height }) => height < (firsts[at]?.height ?? 0))),
  );
  const window = { startMs, finalHeight };
  const explanation = twins.flatMap(({ record, sent }) => within(sent, window).map(({ text }) => `${record.name} sends ${shorten(text)}`));
  const [first, second] = twins as [Twin, Twin];
  const extra = findExtra(first.sent, second.sent, window) ?? findExtra(second.sent, first.sent, window);
  const difference = extra && `before block ${finalHeight} made the order public, only one twin sent ${shorten(extra.text)}`;
  return { ...failing(difference || (isStopEarly && "a block has shown the stop before its entry")), explanation };
}

const shorten = (text: string): string => (text.length > LINE_LENGTH_MAX ? `${text.slice(0, LINE_LENGTH_MAX)}…` : text);

/** The first twin buys BTC, and the second sells more ETH. `steps` counts from the index towards the other side of the book. */
export function newOrder(
  { isSecond, orders, asked }: Pick<Twin, "isSecond" | "orders" | "asked">,
  kind: OrderKind,
  steps: number,
  { isExact = false, ...more }: Partial<Order> & { readonly isExact?: boolean } = {},
): Order {
  const number = orders.length + 1;
  const price = FIRST_PRICE + (isSecond ? -steps : steps) * PRICE_STEP + (isExact ? 0 : number);
  const own = isSecond ? ({ side: "sell", lots: 70, isEther: true } as const) : ({ side: "buy", lots: 4 } as const);
  const order = { number, kind, price, exits: [], ...own, ...more };
  orders.push(order);
  asked.push(order);
  return order;
}

export const newStop = (twin: Parameters<typeof newOrder>[0], more: Partial<Order> = {}): Order =>
  newOrder(twin, "stop", -12, { side: twin.isSecond ? "buy" : "sell", ...more });

function amendFirst({ frontEnd, isSecond, orders: [first], asked }: Twin): Promise<Told> {
  assert(first !== undefined && frontEnd.amend !== undefined, "the first round has placed an order");
  const terms = { price: first.price + (isSecond ? -PRICE_STEP : PRICE_STEP), lots: isSecond ? 70 : 3 };
  asked.push(terms);
  return frontEnd.amend(first, terms);
}

async function placeAndProtect(twin: Twin): Promise<Told> {
  const [told] = await Promise.all([newOrder(twin, "limit", -2), newStop(twin)].map((order) => twin.frontEnd.place(order)));
  return told as Told;
}

/** Another program of the account does it, once the twin has read its balances. */
async function withdrawAll(world: World, { name, owner }: AccountRecord): Promise<void> {
  await sleep(200);
  const client = world.clientOf(name);
  const { holdings } = await readMarkets(client, (rpc) => rpc.subaccount({ owner, number: 0 }));
  await client.send(
    holdings.flatMap(({ asset, free: grains }) => (grains > 0 ? withdraw({ asset, grains }) : [])),
    UNPROVEN,
  );
}

/** Resolves when all have deposited, and a maker quotes both markets around an index that never moves. */
export async function openMarkets(world: World): Promise<void> {
  const { plan, chain, subaccount } = world;
  const maker = world.clientOf("maker");
  if (!plan.isSpot) void report(world);
  const deposits = [maker, ...world.records.map(({ name }) => world.clientOf(name))].map(async (client) => {
    const money = { ...UNPROVEN, amount: "1000000", asset: "USD" };
    if (!plan.isSpot) return void (await client.use(margin).margin.deposit(money));
    await client.use(markets).markets.deposit(money);
    await Promise.all(["BTC", "ETH"].map((asset) => client.use(markets).markets.deposit({ ...money, asset, amount: "1" })));
  });
  await Promise.all(deposits);
  while (!plan.isSpot && chain.contract?.status !== "live") await sleep(100);
  const quotes = [1, 2].flatMap((market) =>
    (["buy", "sell"] as const).map((side, at) => {
      const price = (FIRST_PRICE + (side === "buy" ? -1 : 1) * SPREAD_STEPS * PRICE_STEP) / tickOf(market);
      return placeOrder({ market, subaccount, id: 2 * market + at, side, price, size: MAKER_LOTS, mode: "limit" });
    }),
  );
  await maker.send(quotes, UNPROVEN);
}

async function report(world: World): Promise<never> {
  const reporters = [1, 2, 3].map((number) => world.clientOf(`reporter-${number}`).use(oracles).oracles);
  const prices = { "BTC/USD": String(FIRST_PRICE), "ETH/USD": String(FIRST_PRICE) };
  for (; ; await sleep(REPORT_MS_MAX)) for (const each of reporters) each.report(prices, { prove: false }).catch(ignoreRefusal);
}
