/** Beginning with a snapshot of others in simulated time (E30): the shipped joiner, driven as node/joining/joining.ts does it. It hears what reaches its validator,
 *  sends its own requests, and restarts the validator on the store that has begun anew. */

import { nextSetOf } from "../../crypto/boundary.ts";
import { isBodyUnderRoot } from "../../replica/blocks/block_flow.ts";
import type { Joiner, JoinerEffect, JoinerInput, LoadedHistory } from "../../replica/joining/interface.ts";
import { createJoiner } from "../../replica/joining/joiner.ts";
import { assert } from "../../types/assert.ts";
import { blockCodec } from "../../types/block.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { COMMON_HEIGHTS_APART } from "../../types/limits.ts";
import type { ValidatorSetContext } from "../../types/validator_set.ts";
import type { WireMessage } from "../trace/facts.ts";
import type { Host } from "./host.ts";
import type { SimulatedValidator } from "./simulated_validator.ts";

export interface SimulatedJoining {
  /** A message has reached the validator. */
  hear(message: WireMessage, from: number): void;
  /** The replica is not to fetch blocks now. */
  readonly holdsBlocks: boolean;
}

const TICK_US = 500_000;
const DEADLINE_MS = 500;
/** Requests of joiners have numbers from here on. */
export const FIRST_REQUEST_ID = 2 ** 40;

/** One for each validator of a scenario that has common heights. Their machines get no blocks while these hold them back. */
export function startAllJoining(parts: {
  readonly host: Host;
  readonly nodes: readonly SimulatedValidator[];
  readonly restart: (index: number, change: () => void) => void;
}): readonly SimulatedJoining[] {
  const { host, nodes } = parts;
  const { weights, protocol } = host.world.scenario;
  if (protocol.commonHeightsApart === undefined) return [];
  const all = nodes
    .slice(0, weights.length)
    .map((validator) => startSimulatedJoining({ host, validator, restart: (change) => parts.restart(validator.index, change) }));
  host.hooks.intercept = (index, effect) => {
    const isBlocks = effect.type === "request" && (effect.request.type === "headers" || effect.request.type === "blocks");
    if (!isBlocks || all[index]?.holdsBlocks !== true) return false;
    host.scheduler.after(0, () => nodes[index]?.input({ type: "requestFailed", requestId: effect.requestId }));
    return true;
  };
  return all;
}

function startSimulatedJoining(options: {
  readonly host: Host;
  readonly validator: SimulatedValidator;
  readonly restart: (change: () => void) => void;
}): SimulatedJoining {
  const { host, validator } = options;
  const { scenario, createApplication, chainId, bls } = host.world;
  const { commonHeightsApart = COMMON_HEIGHTS_APART, joiningLead } = scenario.protocol;
  const application = createApplication();
  let life = 0;
  let joiner: Joiner | undefined;

  /** A new process knows nothing of what the last one asked for. */
  function current(): Joiner | undefined {
    if (validator.state !== "up") return undefined;
    if (joiner !== undefined && life === validator.life) return joiner;
    life = validator.life;
    joiner = createJoiner({
      planOf: (manifest, root) => application.planOf(manifest, root),
      ...{ chainId, bls, validators: presentValidators() },
      commonHeightsApart,
      vouchersWanted: Math.floor((scenario.weights.length - 1) / 3) + 1,
      validatorOf: (peer) => {
        const index = host.validatorOf(peer);
        return index === undefined || index >= scenario.weights.length ? undefined : ValidatorIndex.of(index);
      },
      leadMin: joiningLead,
      requestDeadlineMs: DEADLINE_MS,
      firstRequestId: FIRST_REQUEST_ID,
      checkpoint: undefined,
      finalHeight: validator.status.finalHeight,
    });
    return joiner;
  }

  /** As its store names them. */
  function presentValidators(): ValidatorSetContext {
    let { validators } = host.world;
    while (validators.set.epoch < validator.status.epoch) {
      const proof = validator.disk.store.boundary(validators.set.epoch);
      // The machine is ahead of its store while the proof is being written.
      if (proof === undefined) break;
      const next = nextSetOf(proof);
      assert(next !== undefined, "the parts of a stored proof belong together");
      validators = next;
    }
    return validators;
  }

  function step(input: JoinerInput): void {
    const effects = current()?.step(input, host.scheduler.nowUs / 1_000) ?? [];
    for (const effect of effects) perform(effect);
  }

  function penalize({ sender, reason }: Extract<JoinerEffect, { readonly type: "penalize" }>): void {
    const relay = sender.type === "relay" ? host.validatorOf(sender.peer) : undefined;
    host.emit({ type: "penalized", atUs: host.scheduler.nowUs, validator: validator.index, sender, reason, relay });
  }

  function perform(effect: JoinerEffect): void {
    const { snapshots } = validator.disk.store;
    switch (effect.type) {
      case "request": {
        const to = host.validatorOf(effect.candidates[0] ?? ("" as never));
        const { requestId, request } = effect;
        if (to !== undefined) host.transmit(validator.index, to, { type: "request", requestId, request }, 0);
        host.scheduler.after(DEADLINE_MS * 1_000, () => step({ type: "requestFailed", requestId }));
        return;
      }
      case "penalize":
        return penalize(effect);
      case "find":
        return step({ type: "found", names: new Set(effect.names.filter((name) => snapshots.part(name) !== undefined)) });
      case "keep":
        void snapshots.keepParts(effect.parts);
        return step({ type: "kept", bytes: effect.bytes });
      case "adopt":
        return adopt(effect.history);
    }
  }

  /** What a node begins with is checked here once more, as it will not be judged again: a block that is not what its header says is a bug. */
  function adopt(history: LoadedHistory): void {
    const { snapshots } = validator.disk.store;
    const wrong = history.blocks.find((blockHash) => {
      const decoded = blockCodec.decode(snapshots.part(blockHash) ?? new Uint8Array(0));
      return !decoded.ok || !isBodyUnderRoot(decoded.value);
    });
    const { nowUs: atUs } = host.scheduler;
    if (wrong !== undefined)
      host.emit({ type: "halted", atUs, validator: validator.index, error: `it begins with block ${wrong}, whose body is another one` });
    host.scheduler.after(0, () => {
      // Blocks may have overtaken it.
      const isOvertaken = validator.disk.store.finalHeight >= history.snapshot.height;
      if (validator.state === "up" && !isOvertaken) options.restart(() => validator.disk.adopt(history));
    });
  }

  function tick(): void {
    host.scheduler.after(TICK_US, tick);
    const { replica } = validator;
    if (replica !== undefined) step({ type: "tick", finalHeight: replica.status.executedHeight, timeMs: validator.clock.now().wallMs });
  }

  host.scheduler.after(TICK_US + validator.index, tick);
  return {
    hear(message, from) {
      const peer = host.peerOf(from);
      if (message.type === "status") step({ type: "peerStatus", peer, status: message.status });
      if (message.type !== "response" || message.requestId < FIRST_REQUEST_ID) return;
      step({ type: "response", requestId: message.requestId, from: peer, response: message.response });
    },
    get holdsBlocks() {
      return current()?.holdsBlocks === true;
    },
  };
}
