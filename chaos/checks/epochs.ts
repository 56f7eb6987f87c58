/** Invariants that hold across validator set changes. Trace events are checked against the whole chain: each height has one block, each
 *  epoch one end, and no node equivocates within a view and epoch. Written from the rules, without the product's code. */

import { hashHeader } from "../../crypto/hashes.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { ANY_STORE } from "../../types/members/members.ts";
import type { Validator } from "../../types/votes/validator_set.ts";
import type { Violation } from "../checks/checker.ts";
import type { TraceEvent } from "../trace/events.ts";
import { ANY_COUNT, type Expiry, RecentMap } from "../trace/recent_map.ts";

type Report = (violation: Pick<Violation, "invariant" | "kind" | "validators" | "detail">) => void;

/** The number of failures that `count` validators tolerate. */
const faults = (count: number): number => Math.floor((count - 1) / 3);

type NamedValidator = Pick<Validator, "ed25519PublicKey" | "seat">;

/** `genesis`: the first set. E16: only a consortium may shrink to three, and the auditor's model checks that an expulsion is the cause. */
export function createEpochChecks(
  report: Report,
  genesis: readonly NamedValidator[],
  { expiry, isConsortium = false }: { readonly expiry?: Expiry | undefined; readonly isConsortium?: boolean } = {},
): (event: TraceEvent) => void {
  /** By height. */
  const blocks = new RecentMap<number, { readonly hash: string; readonly by: number }>(ANY_COUNT, expiry);
  /** By epoch: the closing block and the set that comes next. */
  const ends = new Map<number, { readonly end: string; readonly by: number }>();
  const seats = new Map([[0, genesis.map(validatorName)]]);
  /** The epoch and hash of each closing block and of the tail blocks above it. */
  const closings = new Set<string>();
  /** By node, epoch, view and kind. */
  const signed = new RecentMap<string, string>(ANY_COUNT, expiry);
  /** The epoch of each node's store. */
  const stored = new Map<number, number>();
  /** The epoch that each node's replica has reported. What it decided before the boundary proof arrived is signed after the write that
   *  holds both. */
  const reported = new Map<number, number>();

  const unsafe = (invariant: Violation["invariant"], validators: readonly number[], detail: string): void =>
    report({ invariant, kind: "safety", validators, detail });

  function once(node: number, what: { readonly epoch: number; readonly view: number; readonly kind: string; readonly hash: string }): void {
    const { epoch, view, kind, hash } = what;
    const place = `${node} ${epoch} ${view}`;
    const before = signed.get(`${place} ${kind}`);
    // FF6: a validator may keep several blocks of a view.
    if (before !== undefined && before !== hash && kind !== "keep")
      unsafe("signedOnce", [node], `Node ${node} signed two ${kind}s in view ${view} of epoch ${epoch}.`);
    signed.set(`${place} ${kind}`, hash);
    if (signed.has(`${place} commit`) && signed.has(`${place} timeout`))
      unsafe("commitExcludesTimeout", [node], `Node ${node} signed a commit vote and a timeout in view ${view} of epoch ${epoch}.`);
    const standing = stored.get(node) ?? 0;
    if (epoch > standing || epoch !== (reported.get(node) ?? 0))
      unsafe(
        "recordBeforeSignature",
        [node],
        `Node ${node} signed a ${kind} of epoch ${epoch}, and the present one is ${standing} for its store and ${reported.get(node) ?? 0} for its machine.`,
      );
  }

  function onBoundary(node: number, { closing, nextSet }: BoundaryProof): void {
    const next = nextSet.validators.map(validatorName);
    const end = `${hashHeader(closing)} ${next.join()}`;
    const known = ends.get(closing.epoch);
    if (known !== undefined && known.end !== end)
      unsafe(
        "agreement",
        [known.by, node],
        `Nodes ${known.by} and ${node} end epoch ${closing.epoch} in different blocks or with different sets.`,
      );
    ends.set(closing.epoch, known ?? { end, by: node });
    stored.set(node, closing.epoch + 1);
    const present = seats.get(closing.epoch);
    seats.set(closing.epoch + 1, next);
    if (present === undefined) return;
    const newcomers = next.filter((seat) => !present.includes(seat)).length;
    const gone = present.filter((seat) => !next.includes(seat)).length;
    const countMin = Math.min(isConsortium ? 3 : 4, present.length);
    const isFit = next.length >= countMin && newcomers <= faults(next.length) && gone <= faults(present.length);
    if (!isFit)
      unsafe(
        "validity",
        [node],
        `Of ${present.length} validators ${gone} leave and ${newcomers} of ${next.length} are new: more than either set tolerates.`,
      );
  }

  /** Blocks above a closing block must be empty. */
  function onProposal(node: number, header: BlockHeader): void {
    const { height, end, parentHash, transactionCount } = header;
    const isAbove = closings.has(`${header.epoch} ${parentHash}`) || (end !== undefined && end.closingHash !== ZERO);
    if (end !== undefined) closings.add(`${header.epoch} ${hashHeader(header)}`);
    if (isAbove && (transactionCount > 0 || end === undefined || end.closingHash === ZERO))
      unsafe("validity", [node], `Node ${node} proposes more at height ${height} than the end of epoch ${header.epoch}.`);
  }

  return (event) => {
    switch (event.type) {
      case "finalized":
        for (const { header, blockHash } of event.blocks) {
          const known = blocks.get(header.height);
          if (known !== undefined && known.hash !== blockHash)
            unsafe(
              "agreement",
              [known.by, event.validator],
              `Nodes ${known.by} and ${event.validator} hold different blocks of height ${header.height} as final.`,
            );
          blocks.set(header.height, known ?? { hash: blockHash, by: event.validator });
          if (header.end !== undefined && header.end.closingHash !== ZERO)
            unsafe("ancestry", [event.validator], `A tail block became final at height ${header.height}.`);
        }
        return;
      case "signedVote": {
        const { epoch, view, kind, blockHash: hash } = event.vote.ballot;
        return once(event.validator, { epoch, view, kind, hash });
      }
      case "signedProposal": {
        const { header } = event.proposal;
        onProposal(event.validator, header);
        return once(event.validator, { epoch: header.epoch, view: header.view, kind: "proposal", hash: hashHeader(header) });
      }
      // A power cut may lose finality that no later write depends on.
      case "started":
        return void stored.delete(event.validator);
      case "epochBegan":
        reported.set(event.validator, event.domain.epoch);
        return void stored.set(event.validator, stored.get(event.validator) ?? event.domain.epoch);
      case "saved":
        for (const proof of event.durable.boundaries ?? []) onBoundary(event.validator, proof);
        return;
      case "evidence":
        return unsafe("noHonestAccused", [event.validator], `Node ${event.validator} accuses an honest validator.`);
      case "penalized":
        return unsafe("noHonestAccused", [event.validator], `Node ${event.validator} blames an honest node: ${event.reason}.`);
      case "diverged":
        return unsafe(
          "stateRoots",
          [event.validator],
          `Node ${event.validator} differs from what a quorum certified at height ${event.height}.`,
        );
      case "halted":
        return report({
          invariant: "noCrash",
          kind: "crash",
          validators: [event.validator],
          detail: `Node ${event.validator}: ${event.error}`,
        });
      default:
        return;
    }
  };
}

const ZERO = "0".repeat(64);

/** Identifies a validator by its key and the store that signs with it. */
const validatorName = ({ ed25519PublicKey, seat }: NamedValidator): string => `${ed25519PublicKey} ${seat?.store ?? ANY_STORE}`;
