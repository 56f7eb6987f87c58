/** One seed: bots trade through the faults. Then those end, and what the bots were told is compared with what the chain did. */

// Nodes import it lazily, and it draws random bytes as it loads, which must not happen during a run.
import "../../../storage/indexes/pending_history.ts";

import { hash } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { type Check, checkOf, type FaultEffects, type Verdict, verdictOf } from "../../../chaos/verdict/verdict.ts";
import { defaultBls } from "../../../client/runtime_bls.ts";
import { loadSodium } from "../../../node/machine/sodium.ts";
import { Bot } from "./bot.ts";
import { type AccountRecord, filledBy } from "./chain_record.ts";
import { bracketOf, CHECKS, differenceOf, type Finding, findingsOf } from "./checks.ts";
import { FAULTS_MS, runFaults } from "./faults.ts";
import { loadFrontEnd, type Opener, type Openers } from "./front_ends/index.ts";
import { playHostile, victimsOf } from "./hostile.ts";
import { Market } from "./market.ts";
import { PAYER, playPayments } from "./payments.ts";
import { type FrontEndName, type Plan, paymentPlanOf, twinPlanOf } from "./plan.ts";
import { kill, newProgram, programs, simulate, sleep } from "./runtime/clock.ts";
import { bls } from "./runtime/stand_ins.ts";
import { playTwins, twinsOf } from "./twins.ts";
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
  const main = await runWorld(plan, play);
  const twinPlan = twinPlanOf(plan);
  const twins = twinPlan && (await runWorld(twinPlan, playTwins, twinsOf(twinPlan)));
  const hostile = twinPlan && (await runWorld({ ...twinPlan, orderLinks: true }, playHostile, victimsOf(twinPlan)));
  const paymentPlan = paymentPlanOf(plan);
  const payments = paymentPlan && (await runWorld(paymentPlan, playPayments, [PAYER]));
  const further = [twins, hostile, payments].flatMap((each) => each ?? []);
  const { findings: attacked = [], lies = [] } = hostile?.played ?? {};
  const { bots = [], faults = [], findings: found = [] } = main.played ?? {};
  const failures = [...main.world.failures, ...further.flatMap(({ world }) => world.failures)];
  const crashes = [...main.world.nodes, ...bots].map((_, at): Finding => ({ check: "noCrash", error: failures[at] }));
  const findings: readonly BotFinding[] = [...crashes, ...found, ...(twins?.played ?? []), ...attacked, ...(payments?.played ?? [])];
  const used = [...new Map([...main.openers, ...(twins?.openers ?? [])])].flatMap(([name, opener]) => {
    const count = bots.find(({ options }) => options.record.name === name)?.calls.length ?? 0;
    const incomplete = typeof opener === "string" ? opener : undefined;
    return plan.frontEnds.includes(name) || incomplete !== undefined ? checkOf({ name, count, unit: "calls", incomplete }) : [];
  });
  const trace = [...main.trace, ...further.flatMap((each) => each.trace)];
  return {
    verdict: verdictOf({ checks: [...checksOf(findings), ...used].concat(lies), faults }),
    explanation: explain(trace, findings),
    trace,
    traceHash: hash("sha256", trace.join("\n")).slice(0, 16),
    simulatedMs: further.reduce((sum, each) => sum + each.simulatedMs, main.simulatedMs),
    finalHeight: main.world.chain.height,
  };
}

/** Plays on a new chain. `played` is undefined if that has thrown. */
async function runWorld<Played>(plan: Plan, act: (world: World, openers: Openers) => Promise<Played>, twins?: readonly string[]) {
  const openers = new Map(await Promise.all(plan.frontEnds.map(async (name) => [name, await loadFrontEnd(name)] as const)));
  const world = new World(plan, mkdtempSync(join(tmpdir(), "sealstone-clients-")), twins);
  const onEscape = (error: unknown): undefined => {
    if (programs.getStore()?.isDead !== true) world.fail(String(Object(error).stack ?? error));
  };
  async function main(): Promise<Played> {
    await world.start();
    while (world.chain.height === 0) await sleep(100);
    return await act(world, openers);
  }
  for (const event of ESCAPES) process.on(event, onEscape);
  const played = await simulate(plan.seed, () => main().finally(() => world.stop())).catch(onEscape);
  for (const event of ESCAPES) process.off(event, onEscape);
  rmSync(world.folder, { recursive: true, force: true });
  const trace = world.trace.map((line) => line.replaceAll(world.folder, ""));
  return { world, openers, played, trace, simulatedMs: Math.round(performance.now()) };
}

async function play(world: World, openers: Openers) {
  const market = new Market(world);
  await market.open();
  const opening = world.records.flatMap((record) => {
    const opener = openers.get(record.name as FrontEndName);
    return typeof opener === "function" ? openBot({ world, market, record }, opener) : [];
  });
  const bots = await Promise.all(opening);
  if (world.hasIsolated) await market.listIsolated();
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
  const [own, program] = [world.accountOf(record.name), newProgram(record.name, { isExposed: true })];
  const signatures: { ms: number; bytes: Uint8Array }[] = [];
  function sign(message: Uint8Array): Uint8Array {
    const bytes = own.sign(message);
    signatures.push({ ms: performance.now(), bytes });
    return bytes;
  }
  const usual = world.accessOf(record.name);
  const access = { ...usual, options: { ...usual.options, account: { id: own.id, sign } } };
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
  if (first.explanation !== undefined) return first.explanation;
  const { bot, order } = first;
  const orders =
    bot &&
    order &&
    `${bot.options.record.name} (all orders|order (${bracketOf(bot, order)
      .concat(order.stop ?? [])
      .map(({ number }) => number)
      .join("|")})):`;
  const wanted = new RegExp(`^\\S+ \\S+ (fault|failure|${orders ?? "\\S+ logs"})`);
  return trace.filter((line) => wanted.test(line)).slice(0, EXPLANATION_LINES_MAX);
}
