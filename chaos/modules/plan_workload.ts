/** DM7 An operator submits the scenario's upgrade plans, one after the other. A sound plan carries the signatures of a bare quorum, and is made anew
 *  until the chain accepts it. A plan with a defect is sent once. Predicts nothing: the kernel's model does. */

import type { ChainId } from "../../types/ids.ts";
import { type PlannedModule, planOperations, planSigningBytes, type UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { ModuleChoice, UpgradeStep } from "../scenario/manifest.ts";
import type { TraceEvent } from "../trace/events.ts";
import { createStream } from "../trace/streams.ts";
import { type Actor, actorOf, validatorKeysOf } from "../workload/genesis.ts";
import type { WorkloadContext } from "../workload/module_workload.ts";
import { compose, transferTo } from "../workload/sending.ts";
import type { Outcome } from "../workload/simulated_client.ts";
import { LATE } from "./clients.ts";

export interface PlanWorkload {
  /** What genesis and the plans that have reached their heights name, the newest choice for each module. */
  active(): readonly ModuleChoice[];
  /** Whether the account is the key of a validator of the newest epoch. */
  isValidator(actor: Actor): boolean;
  observe(event: TraceEvent): void;
  outstanding(): readonly string[];
}

export interface PlanSender {
  readonly steps: readonly UpgradeStep[];
  /** The entries of a step's plan. */
  readonly plannedOf: (step: UpgradeStep) => readonly PlannedModule[];
  readonly operator: Actor;
  readonly client: number;
  /** The most that a plan pays. Left out: the fixed fee. */
  readonly offerOf?: ((slots: readonly Operation[]) => number) | undefined;
}

/** No run gets there. */
const OTHER_CHAIN = "7".repeat(64) as ChainId;
const RETRY_US = 100_000;

export function startPlanWorkload(context: WorkloadContext, sender: PlanSender): PlanWorkload {
  const { plannedOf, operator, client, offerOf } = sender;
  const { scenario, workload } = context;
  const { simulatedClient } = workload;
  const steps = [...sender.steps];
  const signer = createSigner(context, operator);
  const active = new Map(scenario.modules?.genesis.map((choice) => [choice.name, choice]));
  let sequence = 1;
  let lastAccepted: readonly Operation[] = [];
  /** The height of the accepted plan that the next step waits for. */
  let awaitedHeight: number | undefined;

  function submit(step: UpgradeStep, atUs: number, heightsAhead: number): void {
    const { defect } = step;
    const planned = plannedOf(step);
    const entries =
      defect === "badParameters" ? planned.map((each) => ({ ...each, parameters: Uint8Array.of(...each.parameters, 0) })) : planned;
    const height = simulatedClient.finalHeight + (defect === "tooLate" ? 0 : heightsAhead);
    const signed =
      defect === "replayed" && lastAccepted.length > 0
        ? lastAccepted
        : signer.sign({ name: `plan ${sequence}`, sequence, height, modules: entries }, defect);
    const slots = defect === "notAlone" ? [...signed, transferTo(workload, workload.cast.issuer)] : signed;
    const onDone = (outcome: Outcome): void => {
      const isAccepted = outcome.type === "final" && outcome.code === 0;
      if (!isAccepted && defect === undefined) return later(outcome.atUs + RETRY_US, (nowUs) => submit(step, nowUs, 2 * heightsAhead));
      if (isAccepted) [sequence, lastAccepted] = [sequence + 1, signed];
      if (isAccepted && step.isAwaited) awaitedHeight = height;
      else next(outcome.atUs);
    };
    const changes = { expiryHeight: LATE, ...(offerOf && { feeMax: BigInt(offerOf(slots)) }) };
    simulatedClient.send({ client, ...compose(workload, operator, slots, changes), onDone }, atUs);
  }

  const later = (atUs: number, act: (nowUs: number) => void): void => simulatedClient.later(atUs, () => act(atUs));

  function begin(nowUs: number): void {
    const [step] = steps;
    if (step !== undefined) later(Math.max(nowUs, step.atMs * 1_000), (atUs) => submit(step, atUs, step.heightsAhead));
  }

  function next(nowUs: number): void {
    steps.shift();
    begin(nowUs);
  }

  begin(0);
  return {
    active: () => [...active.values()],
    isValidator: signer.isValidator,
    observe(event) {
      signer.observe(event);
      if (awaitedHeight === undefined || simulatedClient.finalHeight < awaitedHeight) return;
      awaitedHeight = undefined;
      for (const choice of steps[0]?.defect === undefined ? (steps[0]?.modules ?? []) : []) active.set(choice.name, choice);
      next(event.atUs);
    },
    outstanding: () => steps.map(({ atMs }) => `upgrade plan of ${atMs} ms`),
  };
}

/** Signs with the validators' keys, and follows the changes of their set. */
function createSigner({ scenario, ed25519, workload }: WorkloadContext, stranger: Actor) {
  const stream = createStream(scenario.seed, "plan signers");
  const nodes = validatorKeysOf(scenario).map((key, index) => ({ ...actorOf(ed25519, key), weight: scenario.weights[index] as number }));
  let validators = nodes.slice(0, scenario.members?.seats ?? nodes.length);
  let epoch = 0;

  function bareQuorum(): readonly Actor[] {
    const total = validators.reduce((sum, { weight }) => sum + weight, 0);
    let weight = 0;
    return stream.shuffled(validators).filter((each) => {
      const isNeeded = 3 * weight <= 2 * total;
      weight += each.weight;
      return isNeeded;
    });
  }

  return {
    isValidator: (actor: Actor): boolean => validators.some(({ account }) => account === actor.account),
    observe(event: TraceEvent): void {
      for (const { nextSet } of event.type === "saved" ? (event.durable.boundaries ?? []) : []) {
        if (nextSet.epoch <= epoch) continue;
        epoch = nextSet.epoch;
        validators = nodes.filter(({ account }) => nextSet.validators.some(({ ed25519PublicKey }) => ed25519PublicKey === account));
      }
    },
    sign(plan: UpgradePlan, defect: UpgradeStep["defect"]): readonly Operation[] {
      const quorum = bareQuorum();
      // Everybody who is no validator now signs too, and must not count.
      const signers =
        defect === "noQuorum" ? [...quorum.slice(0, -1), ...nodes.filter((each) => !validators.includes(each)), stranger] : quorum;
      const message = planSigningBytes(defect === "otherChain" ? OTHER_CHAIN : workload.chainId, plan);
      const highestKey = signers
        .map(({ account }) => account)
        .sort()
        .at(-1);
      const signatures = signers.map(({ account, sign }) => {
        const isForged = defect === "forged" && account === highestKey;
        return { publicKey: account, signature: (isForged ? stranger.sign : sign)(message) };
      });
      return planOperations({ plan, signatures });
    },
  };
}
