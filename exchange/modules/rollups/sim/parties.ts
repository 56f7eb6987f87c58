/** What the parties of a simulated rollup send, given the chain's state: a sequencer that censors and goes away, users, an honest
 *  claimant, an honest verifier, a liar, and a challenger of everybody. */

import type { WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { createStream, type Stream } from "../../../../chaos/trace/streams.ts";
import { type Actor, actorOf, FEE_ASSET, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import { concatBytes } from "../../../../types/bytes.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import type { rollups } from "../api.ts";
import { depositsOf, nonceOf, outboxCountOf, proveExit } from "../crypto/keys.ts";
import { nextClaim, nextMoves, type OpenClaim, type Roots } from "../replica/moves.ts";
import type { Replica } from "../replica/replica.ts";
import { signCall } from "../wire/entries.ts";
import { CALL_BYTES, CALL_FUEL_MIN } from "../wire/terms.ts";
import { bankInput } from "./bank_program.ts";
import { falseRoots, frozenRoots } from "./false_roots.ts";

export type View = InferShape<typeof rollups.queries.stateOf.output>;

/** It is not sent while one of the same actor and key is on its way. */
export interface Action {
  readonly actor: Actor;
  readonly key: string;
  readonly operation: keyof typeof rollups.operations;
  readonly input: Values;
}

export type Cast = Readonly<Record<"sequencer" | "claimant" | "verifier" | "liar" | "griefer" | "alice" | "bob", Actor>>;

export function castOf({ scenario, ed25519 }: WorkloadKeys): Cast {
  const stream = createStream(scenario.seed, "rollup keys");
  const next = (): Actor => actorOf(ed25519, stream.bytes(32));
  return { sequencer: next(), claimant: next(), verifier: next(), liar: next(), griefer: next(), alice: next(), bob: next() };
}

const fuel = CALL_FUEL_MIN;
/** The sequencer works, censors the inbox and is gone, for so long each. */
const MOOD_MS = 1_500;

export class Parties {
  readonly #cast: Cast;
  readonly #stream: Stream;
  readonly #replica: Replica;
  /** The liar's roots, by the root that it has claimed. */
  readonly #lies = new Map<string, Roots>();
  /** The claims that the griefer has disputed. */
  readonly #grieved = new Set<number>();
  #lieCount = 0;

  constructor(cast: Cast, stream: Stream, replica: Replica) {
    this.#cast = cast;
    this.#stream = stream;
    this.#replica = replica;
  }

  act(view: View): readonly Action[] {
    const { claimant, verifier, liar, griefer } = this.#cast;
    const [stream, replica] = [this.#stream, this.#replica];
    const movesOf = (actor: Actor, roots: Roots, seen = view): Action[] =>
      nextMoves(seen, { account: actor.account, replica: roots }).map((move) => ({ ...move, actor }));
    const only = ({ claim }: OpenClaim): View => ({
      ...view,
      claims: view.claims.filter((each) => each.claim === claim),
      disputes: view.disputes.filter((each) => each.claim === claim),
    });
    const own = view.claims.filter((claim) => claim.claimant === liar.account);
    return [
      ...[claimant, verifier].flatMap((actor) => movesOf(actor, replica)),
      ...own.flatMap((claim) => (claim.claim % 4 === 0 ? [] : movesOf(liar, this.#lies.get(claim.root) ?? replica, only(claim)))),
      ...view.claims.flatMap((claim) => this.#grieve(claim, (roots) => movesOf(griefer, roots, only(claim)))),
      ...(stream.chance(0.1) ? this.#claim(view, claimant, replica, 3) : []),
      ...(stream.chance(0.1) ? this.#lie(view) : []),
      ...(stream.chance(0.25) ? this.#sequence(view) : []),
      ...(stream.chance(0.2) ? this.#use(view) : []),
    ];
  }

  #claim(view: View, actor: Actor, replica: Roots, openMax: number): Action[] {
    const move = nextClaim(view, { account: actor.account, replica }, openMax);
    return move === undefined ? [] : [{ ...move, actor, key: "claim" }];
  }

  /** The first, the last or any step is wrong, or all from one on are left out. */
  #lie(view: View): Action[] {
    const [replica, low] = [this.#replica, view.finalSteps];
    const { steps } = replica.last;
    if (steps <= low) return [];
    const any = this.#stream.between(low, steps - 1);
    const kind = this.#lieCount++ % 5;
    const roots = kind > 2 ? frozenRoots(replica, any) : falseRoots(replica, [low, steps - 1, any][kind] as number);
    this.#lies.set(roots.rootAt(steps), roots);
    return this.#claim(view, this.#cast.liar, roots, 2);
  }

  /** It disputes two claims of three, true or not, at their first step. So most lies win against it. It deserts some disputes. */
  #grieve(claim: OpenClaim, movesOf: (roots: Roots) => Action[]): Action[] {
    if (claim.claim % 3 === 0) return [];
    const moves = movesOf(falseRoots(this.#replica, claim.fromSteps));
    const isNew = !this.#grieved.has(claim.claim);
    this.#grieved.add(claim.claim);
    return moves.filter(({ operation }) => (operation === "dispute" ? isNew : claim.claim % 4 !== 1));
  }

  #sequence(view: View): Action[] {
    const { sequencer, alice, bob } = this.#cast;
    const [stream, { rollup, batches: batch, blockTimeMs: timeMs }] = [this.#stream, view];
    const mood = Math.floor(view.disputeMs / MOOD_MS) % 4;
    if (mood === 3) return [];
    const calls = [alice, bob].flatMap((actor) => {
      let nonce = nonceOf(this.#replica.last.tree, actor.account);
      return Array.from({ length: stream.between(0, 2) }, () => {
        const bytes = signCall(this.#replica.machine, { sender: actor.account, nonce: nonce++, fuel, ...this.#sampleCall() }, actor.sign);
        const at = stream.pick([32, 44, 100, CALL_BYTES - 1]);
        return stream.chance(0.1) ? bytes.with(at, (bytes[at] as number) ^ 1) : bytes;
      });
    });
    const inbox = mood === 2 ? 0 : view.queued - view.taken;
    return [{ actor: sequencer, key: "batch", operation: "batch", input: { rollup, batch, timeMs, inbox, calls: concatBytes(calls) } }];
  }

  #sampleCall(): { readonly method: string; readonly input: Uint8Array } {
    const [stream, { alice, bob }] = [this.#stream, this.#cast];
    const amount = stream.between(0, 40);
    return stream.pick([
      { method: "move", input: bankInput(amount, stream.pick([alice, bob]).account) },
      { method: "withdraw", input: bankInput(amount) },
      { method: "withdraw", input: bankInput(amount) },
      { method: "touch", input: Uint8Array.of(stream.pick([1, 12, 13])) },
      { method: stream.pick(["timer", "missing"]), input: new Uint8Array() },
    ]);
  }

  #use(view: View): Action[] {
    const [stream, replica, { rollup }] = [this.#stream, this.#replica, view];
    const actor = stream.pick([this.#cast.alice, this.#cast.bob]);
    const isDeposit = depositsOf(replica.last.tree, SECOND_ASSET) < 100n || stream.chance(0.3);
    const call = isDeposit ? { method: "deposit", input: new Uint8Array(), amount: 100n } : { ...this.#sampleCall(), amount: 0n };
    const asset = stream.chance(0.8) ? SECOND_ASSET : FEE_ASSET;
    const actions: Action[] = [{ actor, key: "send", operation: "send", input: { rollup, asset, fuel, ...call } }];
    if (view.overdue > 0) {
      const input = { rollup, batch: view.batches, timeMs: view.blockTimeMs, inbox: view.overdue, calls: new Uint8Array() };
      actions.push({ actor, key: "force", operation: "batch", input });
    }
    const tree = replica.has(view.finalBatches) ? replica.checkpointAt(view.finalBatches).tree : undefined;
    // The first entry is proven again and again.
    for (const entry of outboxCountOf(tree) === 0 ? [] : [0, stream.between(0, outboxCountOf(tree))]) {
      actions.push({ actor, key: `exit ${entry}`, operation: "exit", input: { rollup, entry, proof: proveExit(tree, entry) } });
    }
    return actions;
  }
}
