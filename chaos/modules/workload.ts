/** The clients of declared modules, in the simulator and on real processes: a few accounts that send drawn operations, open or sealed (DM2),
 *  and those of an application's workload (DM11). */

import type { WorkloadOperation } from "../../ledger/modules/chaos_definition.ts";
import { PRICE_MULTIPLE_MAX } from "../../types/fees/prices.ts";
import { gasSlot, PART_SLOT } from "../../types/fees/work.ts";
import { consortium } from "../../types/modules/consortium.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { ModuleChoice, Scenario, UpgradeStep } from "../scenario/manifest.ts";
import { createStream, type Stream } from "../trace/streams.ts";
import { type Actor, type Ed25519Keys, isConsortiumRun, type ModuleGenesis } from "../workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../workload/module_workload.ts";
import { transferTo } from "../workload/sending.ts";
import { declaredActorsOf } from "./actors.ts";
import { ApplicationClients } from "./application/clients.ts";
import { Clients } from "./clients.ts";
import { applicationsAmong, choicesOf, type DeclaredHooks, findChosen, plannedModulesOf, plannedStepOf } from "./declared.ts";
import { type PlanWorkload, startPlanWorkload } from "./plan_workload.ts";
import { createOperationDrawer } from "./random_operations.ts";
import { longOperationOf, slotsOf } from "./slots.ts";

type Keys = { readonly scenario: Scenario; readonly ed25519: Ed25519Keys };

const FIRST_CLIENT = 2_000;
/** Transactions without an outcome, beyond which the senders wait. */
const OPEN_MAX = 256;
const GAS_SLOT_CHANCE = 0.1;
const SEALED_CHANCE = 0.5;
/** The simulated clients may double the size of what they seal. */
const SEALED_SLOTS_MAX = 256;
/** The chance that an operation is for any version that the scenario names, active or not. */
const ANY_VERSION_CHANCE = 0.1;
const TRANSACTIONS_AFTER_UPGRADE = 16;

export function declaredGenesis(keys: Keys, modules: readonly DeclaredHooks[]): ModuleGenesis | undefined {
  const { modules: plan } = keys.scenario;
  if (plan === undefined) return undefined;
  const first = { name: "genesis", sequence: 0, height: 0, modules: plannedModulesOf(plan.genesis, keys, modules) };
  return { spenders: declaredActorsOf(keys, modules), sections: plan.genesis.length === 0 ? {} : { plan: first } };
}

export function startDeclaredWorkload(context: WorkloadContext, modules: readonly DeclaredHooks[]): ModuleWorkload | undefined {
  const { scenario, workload } = context;
  const { modules: plan } = scenario;
  if (plan === undefined) return undefined;
  const { simulatedClient } = workload;
  const [operator, ...senders] = declaredActorsOf(context, modules) as [Actor, ...Actor[]];
  const applications = applicationsAmong(modules);
  // The spam of `fees` soon lifts prices above the floors, and validators would refuse an application's operations from then on (DM11).
  const offer = applications.length === 0 ? {} : { congestionFactor: PRICE_MULTIPLE_MAX };
  const settings = { actors: senders, openMax: OPEN_MAX, firstClient: FIRST_CLIENT, streamName: "declared workload" };
  const clients = new Clients(context, { ...settings, ...offer });
  const { stream } = clients;
  let timeMs = 0;
  const now = () => ({ height: simulatedClient.finalHeight, timeMs });
  const accounts = senders.map(({ account }) => account);
  const drawer = createOperationDrawer({ stream, accounts, now });
  const ofApplication = new ApplicationClients(context, { accounts, stream, timeMs: () => timeMs });
  const plannedOf = (step: UpgradeStep) => plannedStepOf(step, context, modules);
  const offerOf = applications.length === 0 ? undefined : (slots: readonly Operation[]) => clients.feeOf(slots);
  const plans = startPlanWorkload(context, { steps: plan.upgrades, plannedOf, operator, client: FIRST_CLIENT + senders.length, offerOf });
  const named = apisOf(choicesOf(plan), modules);
  const gasStream = createStream(context.scenario.seed, "gas slots");
  const meanUs = Math.floor(1_000_000 / Math.max(1, plan.perSecond));

  function send(atUs: number): void {
    const active = apisOf(plans.active(), modules);
    const api = stream.pick(active.length === 0 || stream.chance(ANY_VERSION_CHANCE) ? named : active);
    const application = applications.find((each) => each.api === api);
    const next = application && ofApplication.next(application);
    const actor = senders.find(({ account }) => account === next?.sender) ?? stream.pick(senders);
    // OG8: a candidate would use up the nonces that its application needs.
    if (isConsortiumRun(scenario) && !plans.isValidator(actor)) return;
    // A workload's operation is sent as it is: neither linked nor malformed.
    const slots = next?.isDrawn === false ? slotsOf(api, next.operation, next.input) : drawSlots(api, actor, next);
    if (!clients.canSeal || slots.length > SEALED_SLOTS_MAX || !stream.chance(SEALED_CHANCE)) clients.send(actor, slots, atUs);
    else clients.seal(actor, slots, atUs);
  }

  function drawSlots(api: ModuleApi, { account }: Actor, first: WorkloadOperation | undefined): readonly Operation[] {
    const transfer = () => transferTo(workload, stream.pick(senders));
    const slots = drawer.transaction(api, account, transfer, first && longOperationOf(api, first.operation, first.input));
    if (!gasStream.chance(GAS_SLOT_CHANCE)) return slots;
    const gas = sampleGasSlot(gasStream);
    // GW19: behind a part slot, the gas buys the operations nothing.
    return gas.index % 4 === 1 ? [...slots, PART_SLOT, gas] : [...slots, gas];
  }

  function act(atUs: number): void {
    clients.after(atUs, 2 * meanUs, act);
    if (clients.hasRoom) send(atUs);
  }

  const hasLoad = plan.perSecond > 0 && named.length > 0;
  if (hasLoad) clients.after(0, meanUs, act);
  const aroundUpgrade =
    hasLoad && applications.length > 1 ? sendAroundUpgrade(context, { plans, name: applications[0]?.api.name, send }) : undefined;
  return {
    observe(event) {
      if (event.type === "saved") timeMs = Math.max(timeMs, event.durable.blocks.at(-1)?.block.header.timeMs ?? 0);
      plans.observe(event);
      aroundUpgrade?.(event.atUs);
    },
    readNodes: (nodes) => Promise.resolve(ofApplication.readNodes(nodes)),
    outstanding: plans.outstanding,
  };
}

/** DM14: an application's upgrade may be due only after the load has ended. So each block until then gets a transaction, since an idle
 *  chain is slow, and the new version gets some at once. Call the result after each trace event. */
function sendAroundUpgrade(
  { workload: { simulatedClient }, endsAtUs }: WorkloadContext,
  { plans, name, send }: { readonly plans: PlanWorkload; readonly name: string | undefined; readonly send: (atUs: number) => void },
): (atUs: number) => void {
  const activeChoice = (): ModuleChoice | undefined => plans.active().find((choice) => choice.name === name);
  let active = activeChoice();
  let height = 0;
  return (atUs) => {
    const isWaiting = simulatedClient.finalHeight > height && atUs >= endsAtUs() && plans.outstanding().length > 0;
    const count = activeChoice() !== active ? TRANSACTIONS_AFTER_UPGRADE : Number(isWaiting);
    active = activeChoice();
    height = simulatedClient.finalHeight;
    for (let sent = 0; sent < count; sent++) simulatedClient.later(atUs, () => send(atUs));
  };
}

/** Draws one operation for a searcher's group, or none. Undefined if the scenario has no declared module. */
export function createBundleDrawer(keys: Keys, modules: readonly DeclaredHooks[]): (() => readonly Operation[] | undefined) | undefined {
  const named = apisOf(choicesOf(keys.scenario.modules), modules);
  if (named.length === 0) return undefined;
  const stream = createStream(keys.scenario.seed, "declared bundles");
  const accounts = declaredActorsOf(keys, modules).map(({ account }) => account);
  const drawer = createOperationDrawer({ stream, accounts, now: () => ({ height: 0, timeMs: 0 }) });
  return () => (stream.chance(0.6) ? drawer.operation(stream.pick(named)) : undefined);
}

/** GW3: mostly one that is well formed. */
function sampleGasSlot(stream: Stream): Operation {
  const slot = gasSlot(stream.between(1, 16));
  return stream.chance(0.8) ? slot : { ...slot, ...stream.pick([{ index: 0 }, { asset: 1 }, { flags: 2 }]) };
}

/** Those that have an operation. Drawn invitations would use up those that a consortium's candidates need. */
function apisOf(choices: readonly ModuleChoice[], modules: readonly DeclaredHooks[]): readonly ModuleApi[] {
  return choices
    .flatMap((choice) => findChosen(modules, choice)?.state.api ?? [])
    .filter((api) => Object.keys(api.operations).length > 0 && api !== consortium);
}
