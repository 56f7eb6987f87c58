/** One seed: bots trade through the faults. Then those end, and what the bots were told is compared with what the chain did. */

// Nodes import it lazily, and it draws random bytes as it loads, which must not happen during a run.
import "../../storage/indexes/pending_history.ts";

import { hash } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { defaultBls } from "../../client/runtime_bls.ts";
import { loadSodium } from "../../node/machine/sodium.ts";
import { type Check, checkOf, type FaultEffects, type Verdict, verdictOf } from "../../simulator/verdict/verdict.ts";
import { Bot } from "./bot.ts";
import { type AccountRecord, filledBy, tickOf } from "./chain_record.ts";
import { bracketOf, CHECKS, differenceOf, type Finding, findingsOf } from "./checks.ts";
import { FAULTS_MS, runFaults } from "./faults.ts";
import type { Access } from "./front_end.ts";
import { loadFrontEnd, type Opener } from "./front_ends/index.ts";
import { Market } from "./market.ts";
import type { Plan } from "./plan.ts";
import { kill, newProgram, programs, simulate, sleep } from "./runtime/clock.ts";
import { bls } from "./runtime/stand_ins.ts";
import { World } from "./world.ts";

export interface RunResult {
  readonly verdict: Verdict;
  /** The lines of the trace that concern the first violation. */
  readonly explanation: readonly string[];
  readonly trace: readonly string[];
  readonly traceHash: string;
  readonly simulatedMs: number;
  readonly finalHeight: number;
}

type BotFinding = Finding & { readonly bot?: Bot };

/** CT7: how long after the last fault all must work again. It covers the deadlines of a call's three stages. */
const RECOVERY_MS = 100_000;
/** After a state sync, a transaction's fate may be open until it expires. */
const EXPIRY_MS = 700_000;
const EXPLANATION_LINES_MAX = 60;
const ESCAPES = ["uncaughtException", "unhandledRejection"] as const;

/** `installRuntime` must have been called. One process runs each seed at most once, in ascending order. */
export async function runPlan(plan: Plan): Promise<RunResult> {
  Object.assign(defaultBls, { verifyAggregate: bls.verifyAggregate });
  // It draws random bytes when it has compiled, which must not happen during a run.
  await loadSodium();
  const openers = await Promise.all(plan.frontEnds.map(loadFrontEnd));
  const world = new World(plan, mkdtempSync(join(tmpdir(), "sealstone-clients-")));
  const onEscape = (error: unknown): void => {
    if (programs.getStore()?.isDead !== true) world.fail(String(Object(error).stack ?? error));
  };
  for (const event of ESCAPES) process.on(event, onEscape);
  const played = await simulate(plan.seed, () => play(world, openers).finally(() => world.stop())).catch(onEscape);
  for (const event of ESCAPES) process.off(event, onEscape);
  rmSync(world.folder, { recursive: true, force: true });
  const { bots = [], faults = [], findings: found = [] } = played ?? {};
  const crashes = [...world.nodes, ...bots].map((_, at): Finding => ({ check: "noCrash", error: world.failures[at] }));
  const findings: readonly BotFinding[] = [...crashes, ...found];
  const used = plan.frontEnds.map((name, at) => {
    const [opener, count] = [openers[at], bots.find(({ options }) => options.record.name === name)?.calls.length ?? 0];
    return checkOf({ name, count, unit: "calls", incomplete: typeof opener === "string" ? opener : undefined });
  });
  const trace = world.trace.map((line) => line.replaceAll(world.folder, ""));
  return {
    verdict: verdictOf({ checks: [...checksOf(findings), ...used], faults }),
    explanation: explain(trace, findings),
    trace,
    traceHash: hash("sha256", trace.join("\n")).slice(0, 16),
    simulatedMs: Math.round(performance.now()),
    finalHeight: world.chain.height,
  };
}

async function play(world: World, openers: readonly (Opener | string)[]) {
  await world.start();
  while (world.chain.height === 0) await sleep(100);
  const market = new Market(world);
  await market.open();
  const opening = world.records.flatMap((record, at) => {
    const opener = openers[at];
    return typeof opener === "function" ? openBot({ world, market, record }, opener) : [];
  });
  const bots = await Promise.all(opening);
  market.isMoving = true;
  for (const bot of bots) bot.trade(FAULTS_MS);
  const running: Promise<readonly FaultEffects[]> = runFaults(world);
  await sleep(FAULTS_MS);
  market.isMoving = false;
  const faults = await running;
  const healedMs = performance.now();
  world.log("faults have ended");
  const recovered = await Promise.all(bots.map(recover));
  const findings = bots.flatMap((bot, at) =>
    [...findingsOf(bot, { healedMs }), ...(recovered[at] ?? [])].map((each) => ({ ...each, bot })),
  );
  for (const { options } of bots) kill(options.program);
  return { bots, faults, findings };
}

async function openBot(given: { readonly world: World; readonly market: Market; readonly record: AccountRecord }, open: Opener) {
  const { world, record } = given;
  const { plan, chain, chainId, subaccount } = world;
  const [own, program] = [world.accountOf(record.name), newProgram(record.name, { isExposed: true })];
  const signatures: { ms: number; bytes: Uint8Array }[] = [];
  function sign(message: Uint8Array): Uint8Array {
    const bytes = own.sign(message);
    signatures.push({ ms: performance.now(), bytes });
    return bytes;
  }
  const access: Access = {
    random: world.randomOf(record.name),
    isSpot: plan.isSpot,
    symbol: plan.isSpot ? "BTC/USD" : "BTC-PERP",
    subaccount,
    seed: world.seedOf(record.name),
    options: { url: world.urls, chainId, account: { id: own.id, sign }, orderLinks: plan.orderLinks, deadlineMs: plan.deadlineMs },
    market: () => ({ market: chain.market, tick: tickOf(chain.market) }),
  };
  await world.serversCatchUp();
  return new Bot({ ...given, program, signatures, frontEnd: await programs.run(program, () => open(access, world)) });
}

/** CT7: every call returns, the bot trades again, and what it is shown becomes the chain's state. */
async function recover(bot: Bot): Promise<readonly Finding[]> {
  const { world, frontEnd, record } = bot.options;
  const endMs = performance.now() + (world.hasStateSync ? EXPIRY_MS : RECOVERY_MS);
  async function until(check: Finding["check"], attempt: () => Promise<Omit<Finding, "check">>): Promise<Finding> {
    for (let pauseMs = 250; ; pauseMs = Math.min(1.3 * pauseMs, 20_000)) {
      const finding = await Promise.race([attempt(), sleep(RECOVERY_MS, { error: "a call has not returned" })]);
      if (!finding.error || performance.now() > endMs || world.failures.length > 0) return { ...finding, check };
      await sleep(pauseMs);
    }
  }
  const findings = [await until("tradesAgain", async () => ({ error: await bot.probe() }))];
  await until("callsEnd", async () => ({ error: bot.calls.some(({ told }) => told === undefined) && "a call has not returned" }));
  const compare = async () => {
    const look = await bot.look();
    return typeof look === "object" ? differenceOf(bot, look) : { error: `its orders cannot be read: ${look}` };
  };
  if (frontEnd.view !== undefined) findings.push(await until("finalState", compare));
  const { events, tradedLots } = frontEnd;
  if (tradedLots !== undefined && !world.hasStateSync) {
    const compareTrades = async () => {
      const shown = await programs.run(bot.options.program, tradedLots);
      const lots = [...record.orders.values()].reduce((sum, order) => sum + filledBy(order), 0);
      return { error: shown !== lots && `its trades add up to ${shown}, and the chain's to ${lots}` };
    };
    findings.push(await until("finalState", compareTrades));
  }
  if (events !== undefined) {
    // A stream ends if no node has its next block.
    const lacking = (): number => (events.hasEnded && world.hasStateSync ? 0 : record.eventKeys.length - events.keys.length);
    findings.push(await until("eventsOnce", async () => ({ error: lacking() > 0 && `the stream lacks the last ${lacking()} events` })));
  }
  const traded = bot.orders.filter(({ number }) => record.order(number).fills.length > 0);
  await Promise.race([Promise.all(traded.map((order) => bot.status(order))), sleep(RECOVERY_MS)]);
  return findings;
}

function checksOf(findings: readonly BotFinding[]): readonly Check[] {
  return Object.entries(CHECKS).map(([name, { kind, unit }]) => {
    const own = findings.filter(({ check }) => check === name);
    const { bot, order, error } = own.find((each) => each.error) ?? {};
    const subject = bot === undefined ? "" : `${bot.options.record.name}${order === undefined ? "" : ` order ${order.number}`}: `;
    return checkOf({ name, unit, count: own.length, violation: error ? { kind, detail: subject + error } : undefined });
  });
}

/** The faults, and all calls and changes of the order's bracket. Without an order, what the programs have logged. */
function explain(trace: readonly string[], findings: readonly BotFinding[]): readonly string[] {
  const first = findings.find(({ error }) => error);
  if (first === undefined) return [];
  const { bot, order } = first;
  const orders =
    bot &&
    order &&
    `${bot.options.record.name} (all orders|order (${bracketOf(bot, order)
      .map(({ number }) => number)
      .join("|")})):`;
  const wanted = new RegExp(`^\\S+ \\S+ (fault|failure|${orders ?? "\\S+ logs"})`);
  return trace.filter((line) => wanted.test(line)).slice(0, EXPLANATION_LINES_MAX);
}
