/** The hooks around a validator's machine: before signing, on persisting, and on entering a view. Without strategies they change nothing. */

import type { Replica } from "../../engine/replica/interface.ts";
import type { Signer } from "../../node/driver/signer.ts";
import type { Machine } from "../../node/machine/machine.ts";
import type { Store } from "../../storage/interface.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import { withInstead } from "../faults/instead.ts";
import type { HookState } from "./hook_state.ts";
import type { OwnKeys } from "./own_keys.ts";
import type { Standpoint } from "./standpoint.ts";

interface Own {
  readonly keys: OwnKeys;
  readonly standpoint: Pick<Standpoint, "enterEpoch">;
}

export function withMachineHooks(machine: Machine, hookState: HookState, own: Own): Machine {
  const { signer, store, replica } = machine;
  return {
    ...machine,
    signer: signer === undefined ? undefined : hookSigner(signer, hookState, own),
    store: hookStore(store, hookState),
    replica: hookReplica(replica, hookState),
  };
}

/** The machine's own requests go through the validator's signer. All other signatures bypass it. */
function hookSigner(signer: Signer, hookState: HookState, { keys, standpoint }: Own): Signer {
  const { keptBack } = hookState;
  return {
    signVote(wanted) {
      const payloads = hookState.strategies?.ballots(wanted) ?? [wanted];
      for (const payload of payloads) if (!isSame(payload, wanted)) hookState.broadcast({ type: "vote", vote: keys.signVote(payload) });
      const vote = signer.signVote(wanted);
      if (!payloads.some((payload) => isSame(payload, wanted))) keptBack.add(vote);
      return vote;
    },
    signProposal(wanted) {
      const { blockHash, ...unsigned } = wanted;
      const proposals = hookState.strategies?.proposals(unsigned) ?? [unsigned];
      const own = proposals.find(({ header }) => header === wanted.header);
      for (const each of proposals) if (each !== own) hookState.broadcast({ type: "proposal", proposal: keys.signProposal(each) });
      const proposal = signer.signProposal({ ...(own ?? unsigned), blockHash });
      if (own === undefined) keptBack.add(proposal);
      return proposal;
    },
    enterEpoch(identity) {
      signer.enterEpoch(identity);
      standpoint.enterEpoch(identity);
    },
    stop: () => signer.stop(),
  };
}

const isSame = (left: VotePayload, right: VotePayload): boolean =>
  left.kind === right.kind && left.view === right.view && left.blockHash === right.blockHash;

function hookStore(store: Store, hookState: HookState): Store {
  return withInstead(store, {
    async save(durable) {
      const kept = hookState.strategies === undefined ? durable : hookState.strategies.persisted(durable);
      if (kept !== undefined) await store.save(kept);
    },
  });
}

const NOTHING = { durable: undefined, effects: [] } as const;

/** Keeps the machine from counting a withheld signature. */
function hookReplica(replica: Replica, hookState: HookState): Replica {
  return withInstead(replica, {
    step(input, moment) {
      if (input.type === "signedVote" && hookState.keptBack.has(input.vote)) return NOTHING;
      if (input.type === "signedProposal" && hookState.keptBack.has(input.proposal)) return NOTHING;
      const step = replica.step(input, moment);
      if (hookState.strategies === undefined) return step;
      for (const effect of step.effects) {
        // Strategies act once the step is over.
        if (effect.type === "enteredView") setImmediate(() => hookState.strategies?.viewEntered(effect.view));
      }
      return step;
    },
  });
}
