/** CT4 to CT6 and CT9: compares what a bot was told with what the chain did. */

import { Buffer } from "node:buffer";
import { SEND_DEADLINE_MS } from "../../../client/sender.ts";
import { canAmendTriggers } from "../../modules/margin/versions.ts";
import { type Bot, type Call, describeTold, type Look } from "./bot.ts";
import { type AccountRecord, describeOpen, filledBy, type OrderRecord } from "./chain_record.ts";
import { isTrigger, numberOfPrice, type Order, type Terms } from "./front_end.ts";

export const CHECKS = {
  doneHappened: { kind: "safety", unit: "successes" },
  refusedNeverHappens: { kind: "safety", unit: "refusals" },
  endedStaysEnded: { kind: "safety", unit: "orders reported as ended" },
  atMostOnce: { kind: "safety", unit: "orders" },
  joinedPaidOnce: { kind: "safety", unit: "payments that shared a transaction" },
  stopsCover: { kind: "safety", unit: "blocks of stops" },
  readsShowWrites: { kind: "safety", unit: "reads" },
  finalState: { kind: "safety", unit: "comparisons" },
  eventsOnce: { kind: "safety", unit: "events" },
  signedInTime: { kind: "safety", unit: "signatures in floods" },
  staysSecret: { kind: "safety", unit: "orders of twins" },
  publicNotResent: { kind: "safety", unit: "decrypted orders" },
  signedAsMeant: { kind: "safety", unit: "orders signed through a hostile node" },
  refusalsAvoided: { kind: "safety", unit: "orders through a hostile node" },
  exposureReported: { kind: "safety", unit: "refused envelopes" },
  callsEnd: { kind: "liveness", unit: "calls" },
  tradesAgain: { kind: "liveness", unit: "front ends" },
  noCrash: { kind: "crash", unit: "programs" },
} as const;

/** One thing that a check has looked at. */
export interface Finding {
  readonly check: keyof typeof CHECKS;
  /** What is wrong, if anything is. */
  readonly error: string | undefined | false;
  readonly order?: Order | undefined;
  /** In place of the trace's lines about the order. */
  readonly explanation?: readonly string[];
}

type Ended = Call & Required<Pick<Call, "told">>;

/** A call that has had a healthy node for this long has a result. */
const DECIDED_MS = 15_000;
/** The default limit of a trigger, and the wider one of Hyperliquid's API. CL61 keeps that of a market order nearer than either. */
const OPEN_LIMIT_SHARES = { usual: 0.05, hyperliquid: 0.1 };

export function* findingsOf(bot: Bot, { healedMs }: { readonly healedMs: number }): Generator<Finding> {
  for (const call of bot.calls) {
    const { order, told } = call;
    yield { check: "callsEnd", order, error: livenessErrorOf(bot, call, healedMs) };
    if (told === undefined) continue;
    if (order === undefined) yield* checkCancelAll(bot, call as Ended);
    else yield* checkCall(bot, call as Ended, order);
  }
  for (const order of bot.orders) {
    yield { check: "atMostOnce", order, error: excessOf(bot, order) };
    if (order.kind === "stop") yield* checkCover(bot, order);
    if (order.stop !== undefined) yield* checkBatch(bot, order, order.stop);
  }
  if (bot.options.world.plan.routines.includes("flood")) yield* checkSignatures(bot);
  for (const look of bot.looks) yield checkLook(bot, look);
  const { frontEnd, record } = bot.options;
  const asked = bot.calls.flatMap(({ type, order, terms }) => terms ?? (type === "place" ? (order ?? []) : []));
  for (const { price, ...finding } of checkResending(record, asked)) yield { ...finding, order: bot.orders[numberOfPrice(price) - 1] };
  for (const [at, key] of (frontEnd.events?.keys ?? []).entries())
    yield {
      check: "eventsOnce",
      error: key !== record.eventKeys[at] && `the stream has ${key} where the chain has ${record.eventKeys[at]}`,
    };
}

/** CT9: an order that was decrypted is in no more transactions than calls have asked for its price. A market order names none. */
export function* checkResending({ publicOrders }: AccountRecord, asked: readonly Terms[]): Generator<Finding & Pick<Terms, "price">> {
  for (const { price, lots, height, transaction } of publicOrders.filter(({ isSealed }) => isSealed)) {
    const later = publicOrders.filter((each) => each.price === price && each.lots === lots && each.height >= height);
    const others = new Set(later.map((each) => each.transaction).filter((each) => each !== transaction));
    const isResent = others.size >= Math.max(1, asked.filter((each) => each.price === price).length);
    const error = isResent && `block ${height} decrypted ${lots} lots at ${price}, and block ${later.at(-1)?.height} had them again`;
    yield { check: "publicNotResent", price, error };
  }
}

/** CT11: every order and trigger has the market, the side, the price and the size of a call. A limit that the call has left open is near
 *  the true best price, or near the trigger price. */
export function* checkMeaning({ name, publicOrders, publicTriggers }: AccountRecord, meant: readonly Order[]): Generator<Finding> {
  const share = OPEN_LIMIT_SHARES[name.startsWith("hyperliquid") ? "hyperliquid" : "usual"];
  for (const signed of [...publicOrders, ...publicTriggers.values()]) {
    const { market, side, price, lots, height } = signed;
    const limit = "limit" in signed ? signed.limit : undefined;
    const isNear = (given: number, to: number): boolean => (side === "buy" ? given - to : to - given) <= to * share + 1;
    const hasPrice = (each: Order): boolean =>
      each.kind === "market" ? isNear(price, each.price) : each.price === price && isNear(limit ?? price, price);
    const isMeant = meant.some(
      (each) =>
        (each.isEther ? 2 : 1) === market &&
        each.side === side &&
        each.lots === lots &&
        isTrigger(each) === (limit !== undefined) &&
        hasPrice(each),
    );
    const what = limit === undefined ? "an order" : `a trigger with the limit ${limit}`;
    yield {
      check: "signedAsMeant",
      error: !isMeant && `block ${height} has ${what} to ${side} ${lots} at ${price} in market ${market}, which nobody meant`,
    };
  }
}

/** CT6: how the view differs from the chain's present state. */
export function differenceOf(bot: Bot, { orders, positionLots, isPending }: Look): Finding {
  const { record, world } = bot.options;
  const check = "finalState";
  if (isPending === true) return { check, error: "an order is still shown as pending" };
  for (const order of bot.orders.filter(isInView)) {
    const shown = describeOpen(orders.filter(({ price }) => numberOfPrice(price) === order.number));
    const open = describeOpen(
      recordOf(bot, order)
        .open.get(world.chain.height)
        ?.map(({ price, lots }) => ({ price, lots })),
    );
    if (shown !== open) return { check, order, error: `it shows ${shown}, but the chain has ${open}` };
  }
  const held = record.positionLots.at(-1);
  return { check, error: (positionLots ?? held) !== held && `it shows a position of ${positionLots}, but the chain has ${held}` };
}

/** The order, and the others of its bracket. */
export function bracketOf({ orders }: Bot, order: Order): readonly [Order, ...Order[]] {
  const entry = orders.find(({ exits }) => exits.includes(order)) ?? order;
  return [entry, ...entry.exits];
}

/** A front end is asked only for the bot's own market, and not for the isolated contract. */
const isInView = ({ isEther }: Order): boolean => isEther !== true;
const recordOf = (bot: Bot, { number }: Order): OrderRecord => bot.options.record.order(number);
const callsOf = (bot: Bot, type: Call["type"], order: Order | undefined): readonly Call[] =>
  bot.calls.filter((call) => call.type === type && call.order === order);

/** Whether the call may take effect in a block of this range. */
const overlaps = ({ start, told }: Call, from: number, to = from): boolean =>
  start.height < to && (told === undefined || told.type === "undecided" || told.type === "unknown" || told.height >= from);

function livenessErrorOf({ options }: Bot, { type, start, told }: Call, healedMs: number): Finding["error"] {
  if (told === undefined) return `${type} has not returned`;
  if (told.type === "refused" && /nonce(Replayed|Conflict)/.test(told.text ?? ""))
    return `${type} says ${describeTold(told)}, but no other program signs with its key`;
  // CL17: a node that lacks blocks cannot tell.
  const isLate = told.type === "undecided" && !options.world.hasStateSync && told.ms > Math.max(start.ms, healedMs) + DECIDED_MS;
  return isLate && `${type} says ${describeTold(told)}, although no fault was active in its last ${DECIDED_MS / 1_000} s`;
}

function* checkCall(bot: Bot, call: Ended, order: Order): Generator<Finding> {
  const { type, told, terms } = call;
  const but = (fact: Finding["error"]) => fact && `${type} said ${describeTold(told)} at height ${told.height}, but ${fact}`;
  if (told.type === "ended" || (type === "cancel" && told.type === "done"))
    yield { check: "endedStaysEnded", order, error: but(lifeAfter(recordOf(bot, order), told) || wrongFillOf(bot, order, told)) };
  for (const each of type === "place" ? [order, ...order.exits] : []) {
    const { placements, fills, open } = recordOf(bot, each);
    const isPlaced = placements.some(({ height }) => height <= told.height);
    if (told.type === "done") yield { check: "doneHappened", order: each, error: but(!isPlaced && "the chain had not placed it") };
    // The chain accepts a post-only order before it finds that it would take.
    const hadEffect = fills.length + open.size > 0;
    if (told.type === "refused")
      yield { check: "refusedNeverHappens", order: each, error: but(hadEffect && `block ${placements[0]?.height} placed it`) };
  }
  if (terms !== undefined && told.type === "done")
    yield { check: "doneHappened", order, error: but(!hasAmended(bot, call, order, terms) && "the chain never had those terms") };
  if (terms === undefined || told.type !== "refused") return;
  const others = [order, ...callsOf(bot, "amend", order).flatMap((each) => (each.told?.type === "refused" ? [] : (each.terms ?? [])))];
  if (others.some(({ price }) => price === terms.price)) return;
  const [height] = [...recordOf(bot, order).open].find(([, [state]]) => state?.price === terms.price) ?? [];
  yield { check: "refusedNeverHappens", order, error: but(height !== undefined && `it had that price after block ${height}`) };
}

function lifeAfter(record: OrderRecord, told: Ended["told"]): Finding["error"] {
  const openHeight = [...record.open.keys()].find((height) => height >= told.height);
  if (openHeight !== undefined) return `it was open after block ${openHeight}`;
  return filledBy(record) > filledBy(record, told.height) && `it traded in block ${record.fills.at(-1)?.height}`;
}

/** After a state sync a node lacks the fills of some blocks, so what is reported is a lower bound. */
function wrongFillOf(bot: Bot, order: Order, told: Ended["told"]): Finding["error"] {
  const filledLots = filledBy(recordOf(bot, order));
  const lacking = filledLots - (told.filledLots ?? filledLots);
  return (lacking < 0 || (lacking > 0 && !bot.options.world.hasStateSync)) && `it has filled ${filledLots}`;
}

/** Fills of its bracket may have lowered the size at once, and the position bounds a close. */
function hasAmended(bot: Bot, { start, told }: Ended, order: Order, { price, lots }: Terms): boolean {
  const { open, placements } = recordOf(bot, order);
  const filledLots = bracketOf(bot, order).reduce((sum, each) => sum + filledBy(recordOf(bot, each), told.height), 0);
  const [entry] = bracketOf(bot, order);
  const entryOpen = recordOf(bot, entry).open;
  // X264: an exit loses its pending lots when its entry ends, which may be in the block of the amendment.
  const hasLostEntry = entry !== order && entryOpen.has(start.height) && !entryOpen.has(told.height);
  // X264: a fill of the entry drops the pending lots beyond its remainder, which an amendment may have made smaller than the exit.
  const hasEntryFilled = entry !== order && filledBy(recordOf(bot, entry), told.height) > filledBy(recordOf(bot, entry), start.height);
  const remainder = hasEntryFilled ? (entryOpen.get(told.height)?.[0]?.lots ?? 0) : lots;
  const lotsMin = order.kind === "close" || hasLostEntry ? 0 : Math.min(lots - filledLots, remainder);
  const matches = (state: Terms): boolean => state.price === price && state.lots <= lots && state.lots >= lotsMin;
  if (placements.some((each) => each.height > start.height && each.height <= told.height && matches(each))) return true;
  for (let height = start.height; height <= told.height; height++) {
    // An order that is amended in place may end in the same block.
    if (open.get(height)?.some(matches) ?? (height > start.height && open.has(height - 1))) return true;
  }
  return false;
}

function* checkCancelAll(bot: Bot, { start, told }: Ended): Generator<Finding> {
  if (told.type !== "done") return;
  const { frontEnd, signatures } = bot.options;
  for (const order of bot.orders) {
    const record = recordOf(bot, order);
    const placed = callsOf(bot, "place", order)[0]?.told;
    const transaction = Buffer.from(record.placements[0]?.transaction ?? []);
    const isKnown = placed?.type === "done" && placed.ms < start.ms;
    const isSigned = signatures.some(({ ms, bytes }) => ms < start.ms && transaction.includes(Buffer.from(bytes)));
    if (frontEnd.cancelsPending === true ? !isKnown && !isSigned : !isKnown || isTrigger(order)) continue;
    if (callsOf(bot, "amend", order).some((call) => overlaps(call, start.height, told.height + 1))) continue;
    const fact = lifeAfter(record, told);
    yield { check: "endedStaysEnded", order, error: fact && `cancelAll said done at height ${told.height}, but ${fact}` };
  }
}

/** CL25: an order that has waited through an outage is not signed. Its turn, its draft and its result each have the deadline. */
function* checkSignatures({ calls, options: { signatures, world } }: Bot): Generator<Finding> {
  const activeMs = calls.flatMap(({ start, told }) => (told?.type === "done" ? [start.ms, told.ms] : start.ms));
  for (const { ms } of signatures) {
    const idleMs = Math.round(ms - Math.max(...activeMs.filter((each) => each <= ms)));
    const isLate = idleMs > 3 * (world.plan.deadlineMs ?? SEND_DEADLINE_MS);
    yield { check: "signedInTime", error: isLate && `it signed an order ${idleMs} ms after its last call and its last success` };
  }
}

/** An order exists once, and trades no more than some call has asked for. */
function excessOf(bot: Bot, order: Order): Finding["error"] {
  const record = recordOf(bot, order);
  const [twice] = [...record.open].find(([, states]) => states.length > 1) ?? [];
  if (twice !== undefined) return `it was open twice after block ${twice}`;
  const [entry] = bracketOf(bot, order);
  // The SDK and the ticket resize exits with their entry.
  if (entry !== order && callsOf(bot, "amend", entry).length > 0) return false;
  const amendments = callsOf(bot, "amend", order);
  if (!isTrigger(order) && record.placements.length > 1 + amendments.length) return `it was placed ${record.placements.length} times`;
  const countsFromStart = bot.options.frontEnd.isGateway === true && !isTrigger(order);
  for (const { height, price, lots } of countsFromStart ? record.placements.slice(1) : []) {
    const causes = amendments.filter((call) => call.terms?.price === price && overlaps(call, height));
    const lotsMax = Math.max(0, ...causes.map(({ start, terms }) => (terms?.lots ?? 0) + filledBy(record, start.height)));
    if (lots + filledBy(record, height - 1) > lotsMax)
      return `block ${height} opened ${lots} lots, more than an amendment had left to fill`;
  }
  for (const height of [...record.open.keys(), ...record.fills.map((fill) => fill.height)]) {
    const asked = amendments.map(({ start, terms }) => (terms?.lots ?? 0) + filledBy(record, countsFromStart ? start.height : height));
    const lotsMax = Math.max(order.lots, ...asked.filter((_, at) => (amendments[at] as Call).start.height < height));
    const lots = filledBy(record, height) + (record.open.get(height)?.[0]?.lots ?? 0);
    if (lots > lotsMax) return `${lots} lots were filled or open after block ${height}, but at most ${lotsMax} were asked for`;
  }
  return false;
}

/** CT5: a stop covers fewer lots only after a fill of an exit, a closed position, a cancel, or an amendment to a smaller size. */
function* checkCover(bot: Bot, order: Order): Generator<Finding> {
  const { record, world } = bot.options;
  const { open } = recordOf(bot, order);
  const [entry, ...exits] = bracketOf(bot, order);
  const cancels = [...callsOf(bot, "cancel", order), ...(bot.options.frontEnd.cancelsPending ? callsOf(bot, "cancelAll", undefined) : [])];
  for (const [before, [state]] of open) {
    const height = before + 1;
    const hasClosed = (record.positionLots[before] ?? 0) <= (record.soldLots[height] ?? 0);
    if (height > world.chain.height || hasClosed || cancels.some((call) => overlaps(call, height))) continue;
    const amendments = callsOf(bot, "amend", order).filter((call) => overlaps(call, height));
    const racing = [...amendments, ...callsOf(bot, "amend", entry).filter((call) => overlaps(call, height))];
    if (!canAmendTriggers(world.plan.marginVersion) && entry !== order && racing.some((call) => !knewEntry(bot, call, entry, before)))
      continue;
    // A gateway cancels an exit itself once its sibling has filled as much since its last amendment (OM12).
    const amended = callsOf(bot, "amend", order).findLast((call) => call.told?.type === "done" && call.told.height < height);
    const since = open.has(height) || bot.options.frontEnd.isGateway !== true ? before : (amended?.start.height ?? 0);
    const filledLots = (entry === order ? [order] : exits).reduce((lots, each) => {
      return lots + filledBy(recordOf(bot, each), height) - filledBy(recordOf(bot, each), each === order ? before : since);
    }, 0);
    const lotsMin = Math.min(state?.coveredLots ?? 0, ...amendments.map(({ terms }) => terms?.lots ?? 0)) - filledLots;
    const coveredLots = open.get(height)?.[0]?.coveredLots ?? 0;
    const error = coveredLots < lotsMin && `the stop covers ${coveredLots} lots after block ${height}, and should cover ${lotsMin}`;
    yield { check: "stopsCover", order, error };
  }
}

/** CT5: a stop that came in one call with its entry does not end in a block in which that opens or enlarges its position. */
function* checkBatch(bot: Bot, entry: Order, stop: Order): Generator<Finding> {
  const { open, placements, fills } = recordOf(bot, stop);
  for (const { height } of recordOf(bot, entry).fills) {
    const lots = (bot.options.record.positionLots[height] ?? 0) * (entry.side === "buy" ? 1 : -1);
    const hasExisted = open.has(height - 1) || placements.some((each) => each.height === height);
    if (lots <= 0 || !hasExisted) continue;
    const isLost = !open.has(height) && fills.length === 0;
    yield { check: "stopsCover", order: entry, error: isLost && `block ${height} left a position of ${lots} lots, and ended its stop` };
  }
}

/** Whether the front end could know the entry as it was at this height: a gateway has shown it, and the others read it from a node. */
function knewEntry(bot: Bot, { start }: Call, entry: Order, height: number): boolean {
  const lotsAt = (at: number): number | undefined => recordOf(bot, entry).open.get(at)?.[0]?.lots;
  if (bot.options.frontEnd.isGateway !== true) return lotsAt(start.servedHeight) === lotsAt(height);
  const shown = bot.looks.findLast(({ end }) => end.ms <= start.ms)?.orders.find(({ price }) => numberOfPrice(price) === entry.number);
  return shown?.lots === lotsAt(height);
}

/** CT6: a read shows a state from no earlier than the last order that the bot was told of. */
function checkLook(bot: Bot, { start, end, orders, positionLots, isPending }: Look): Finding {
  const check = "readsShowWrites";
  let writtenHeight = 0;
  for (const { type, order, told } of bot.calls) {
    if (type !== "place" || order === undefined || !isInView(order) || told?.type !== "done" || told.ms >= start.ms) continue;
    const { placements, open } = recordOf(bot, order);
    writtenHeight = Math.max(writtenHeight, placements[0]?.height ?? 0);
    if (open.has(end.height) && !orders.some(({ price }) => numberOfPrice(price) === order.number))
      return { check, order, error: `the open orders lacked it at height ${end.height}` };
  }
  for (const shown of orders) {
    const order = bot.orders[numberOfPrice(shown.price) - 1];
    // Before version 3, no event says that a sibling or an entry has cut an exit.
    if (order?.kind !== "stop" || bracketOf(bot, order).length > 1) continue;
    const asked = [order, ...callsOf(bot, "amend", order).flatMap(({ terms }) => terms ?? [])];
    const had = [...recordOf(bot, order).open].flatMap(([height, states]) => (height <= end.height ? states : []));
    if (!isPending && ![...asked, ...had].some(({ price, lots }) => price === shown.price && lots === shown.lots))
      return { check, order, error: `it showed ${describeOpen([shown])} at height ${end.height}, which the chain never had` };
  }
  const held = bot.options.record.positionLots.slice(writtenHeight, end.height + 1);
  const isWrong = positionLots !== undefined && !held.includes(positionLots);
  return { check, error: isWrong && `it showed a position of ${positionLots}, which no block from ${writtenHeight} to ${end.height} had` };
}
