/** CW5 The owners of members are clients that request the changes of the validator set that the scenario names, and track which are still
 *  due. Owners are accounts, so they act whatever happens to their validators. */

import { signRequest } from "../../../chaos/modules/member_requests.ts";
import { lastingHonest } from "../../../chaos/scenario/check.ts";
import type { MemberChange } from "../../../chaos/scenario/manifest.ts";
import { type Actor, actorOf, isConsortiumRun, validatorKeysOf } from "../../../chaos/workload/genesis.ts";
import type { KeyChangeOf, ModuleWorkload, WorkloadContext } from "../../../chaos/workload/module_workload.ts";
import type { Outcome } from "../../../chaos/workload/simulated_client.ts";
import type { StoreId } from "../../../types/ids.ts";
import type { MemberOperation } from "../../../types/members/member_request.ts";
import { ANY_STORE } from "../../../types/members/members.ts";
import { NOT_MEMBER } from "../../../types/modules/consortium.ts";

/** A store id that no node has. */
const LOST_STORE = "e".repeat(32) as StoreId;
const AGAIN_US = 500_000;
/** No validator set shrinks below this size, except by an expulsion from a consortium (E16). */
const ACTIVE_VALIDATORS_MIN = 4;

type Keys = Pick<WorkloadContext, "scenario" | "ed25519">;

/** Owners by validator index. An owner's account is its validator's first key. There are none if the scenario requests no change. */
export function ownersOf({ scenario, ed25519 }: Keys): readonly Actor[] {
  return scenario.members?.changes[0] === undefined ? [] : validatorKeysOf(scenario).map((key) => actorOf(ed25519, key));
}

export function startMemberWorkload(context: WorkloadContext): ModuleWorkload | undefined {
  const { scenario, keyChangeOf } = context;
  return scenario.members && keyChangeOf && startOwners({ ...context, keyChangeOf });
}

function startOwners(context: WorkloadContext & { readonly keyChangeOf: KeyChangeOf }): ModuleWorkload {
  const { scenario, keyChangeOf, addressOf } = context;
  const { simulatedClient } = context.workload;
  const owners = ownersOf(context);
  const changes = scenario.members?.changes ?? [];
  const lasting = lastingHonest(scenario);
  const client = scenario.workload.clients + (scenario.builders?.length ?? 0);
  const ownerOf = (validator: number): Actor => owners[validator] as Actor;
  let epoch = 0;
  let seats: readonly number[] = Array.from({ length: scenario.members?.seats ?? 0 }, (_, index) => index);
  /** E14: in a consortium, members also vote while they are out of the set. */
  const everActive = new Set(seats);
  /** Changes that need admission votes and can be voted on already. */
  const polls: MemberChange[] = [];

  /** Sends a request, and sends it again if it is refused, for example before the chain has activated members. */
  function ask(
    validator: number,
    operation: MemberOperation,
    next: { readonly atUs: number; readonly onFinal?: (atUs: number) => void },
  ): void {
    function onDone(outcome: Outcome): void {
      if (outcome.type === "final") return next.onFinal?.(outcome.atUs);
      // OG2: a consortium takes no request of a member that it has removed.
      const isGoing = changes.some((change) => change.validator === validator && (change.type === "leave" || change.type === "expel"));
      const isNoMember = outcome.type === "refused" && outcome.code === NOT_MEMBER.code;
      // OG3: the invitation, which may come later, is for the nonce 0.
      if (isNoMember && operation.type === "register") ownerOf(validator).nonce = 0;
      if (!(isGoing && isNoMember)) ask(validator, operation, { ...next, atUs: outcome.atUs + AGAIN_US });
    }
    simulatedClient.send({ client, ...signRequest(context, ownerOf(validator), operation), onDone }, next.atUs);
  }

  /** The member whose validator this node is. */
  const memberAt = (node: number): number => changes.find((change) => change.type === "rotate" && change.to === node)?.validator ?? node;

  function vote({ type, validator }: MemberChange, atUs: number): void {
    const admissionVote = { type: "approve", member: ownerOf(validator).account, isExpulsion: type === "expel" } as const;
    for (const voter of isConsortiumRun(scenario) ? everActive : seats.map(memberAt)) ask(voter, admissionVote, { atUs });
  }

  function begin(change: MemberChange, atUs: number): void {
    const { validator } = change;
    const { account } = ownerOf(validator);
    const poll = (fromUs: number): void => {
      polls.push(change);
      vote(change, fromUs);
    };
    if (change.type === "rotate" && change.to !== validator && addressOf !== undefined)
      ask(validator, { type: "address", address: addressOf(change.to) }, { atUs });
    if (change.type === "rotate") ask(validator, { ...keyChangeOf(change.to, account), type: "rotate" }, { atUs });
    else if (change.type === "leave") ask(validator, { type: "leave" }, { atUs });
    else if (change.type === "expel") poll(atUs);
    else
      ask(
        validator,
        { ...keyChangeOf(validator, account), type: "register", address: addressOf?.(validator) ?? "" },
        { atUs, onFinal: poll },
      );
  }

  function isOwed(change: MemberChange): boolean {
    const isActive = seats.includes(change.validator);
    if (change.type === "join") return !isActive && lasting.includes(change.validator);
    if (change.type === "expel" && isConsortiumRun(scenario)) return isActive && seats.length >= ACTIVE_VALIDATORS_MIN;
    if (change.type !== "rotate") return isActive && seats.length > ACTIVE_VALIDATORS_MIN;
    if (seats.length < ACTIVE_VALIDATORS_MIN) return false;
    // A member whose former keys have equivocated may be slashed before its rotation.
    const isHonest = !scenario.byzantine.some(({ validator }) => validator === change.validator);
    return !named.has(change.to) && lasting.includes(change.to) && isHonest && !rolledBack.includes(change.validator);
  }

  const rolledBack = scenario.faults.flatMap(({ action }) => (action.type === "rollback" ? [action.validator] : []));
  /** Nodes whose store id has appeared in a validator set. */
  const named = new Set<number>();
  for (const change of changes) simulatedClient.later(change.atMs * 1_000, () => begin(change, change.atMs * 1_000));
  // E43: silent candidates ask first, so they are ahead of all the scenario's changes in the queue.
  for (const validator of scenario.members?.silent ?? []) {
    ask(validator, { ...keyChangeOf(validator, ownerOf(validator).account, LOST_STORE), type: "rotate" }, { atUs: 0 });
  }

  return {
    observe(event) {
      for (const { nextSet } of event.type === "saved" ? (event.durable.boundaries ?? []) : []) {
        if (nextSet.epoch <= epoch) continue;
        epoch = nextSet.epoch;
        seats = nextSet.validators.map(({ ed25519PublicKey }) => owners.findIndex(({ account }) => account === ed25519PublicKey));
        for (const [place, { seat }] of nextSet.validators.entries()) if (seat?.store !== ANY_STORE) named.add(seats[place] as number);
        for (const node of seats) everActive.add(memberAt(node));
        // A larger set needs more admission votes.
        for (const change of polls) if (isOwed(change)) vote(change, event.atUs);
      }
    },
    outstanding: () => changes.filter(isOwed).map(({ type, validator }) => `${type} of member ${validator}`),
  };
}
