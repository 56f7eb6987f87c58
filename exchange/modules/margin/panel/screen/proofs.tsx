/** Verifies the trader's positions and balances in the worker, and shows the results. A seal says "verified" only if the proven value is
 *  the one that is shown. */

import { useRef } from "preact/hooks";
import { Icon } from "../../../../../client/dashboard/look/icon.tsx";
import { runTask } from "../../../../../client/dashboard/proof/prove.ts";
import type { Task, Verdict } from "../../../../../client/dashboard/proof/questions.ts";
import { Seal } from "../../../../../client/dashboard/proof/seal.tsx";
import { usePolled } from "../../../../../client/dashboard/use_polled.ts";
import { pageFeed } from "../../../../../client/dashboard/watch.ts";
import { numberText } from "../../../../../client/dashboard/words.ts";
import { AUDIT_MS } from "../../../../../types/feed/messages.ts";
import type { ProvenHolding } from "../../../../client/market_proof.ts";
import type { Own } from "./own.ts";

/** `isShown` is false if the certified state has another value. It is a few blocks behind, so that is no sign of a lie. */
export interface Proof {
  readonly checked: Verdict<unknown>;
  readonly isShown: boolean;
}

/** By "position MARKET", "main ASSET" and "spot". Undefined while a value is first being checked. */
export type Proofs = ReadonlyMap<string, Proof | undefined>;

interface Claim {
  readonly name: string;
  readonly question: Task;
  readonly shown: string;
}

interface Check extends Proof {
  readonly atMs: number;
  /** How often in a row the certified state has had another value. */
  readonly mismatches: number;
}

const EVERY_MS = 2_000;
/** The certified state catches up sooner. */
const MISMATCHES_MAX = 4;

const holdingsText = (holdings: readonly ProvenHolding[]): string =>
  holdings
    .flatMap(({ asset, free, reserved }) => (free + reserved > 0 ? `${asset} ${free} ${reserved}` : []))
    .sort()
    .join();

const provenText = (value: unknown): string => (Array.isArray(value) ? holdingsText(value) : String(value ?? 0));

function claimsOf({ owner, subaccount, positions, holdings, main }: Own): readonly Claim[] {
  const claim = (name: string, shown: unknown, question: Task & Record<string, unknown>) => ({ name, shown: provenText(shown), question });
  return [
    ...positions.map(({ market, size }) => claim(`position ${market}`, size, { type: "position", owner, subaccount, market })),
    ...(holdingsText(holdings) === "" ? [] : [claim("spot", holdings, { type: "holdings", owner })]),
    ...[...main].flatMap(([asset, units]) => (units > 0n ? claim(`main ${asset}`, units, { type: "balance", account: owner, asset }) : [])),
  ];
}

/** PF9: a value is proven when it changes, and again after AUDIT_MS, in case the node withholds a change. */
async function check(node: string, { question, shown }: Claim, last: Check | undefined): Promise<Check> {
  if (last?.isShown && Math.abs(Date.now() - last.atMs) < AUDIT_MS) return last;
  const checked = await runTask<Verdict<unknown>>(node, question);
  const isShown = checked.ok && provenText(checked.value) === shown;
  const mismatches = checked.ok && !isShown ? (last?.mismatches ?? 0) + 1 : 0;
  if (mismatches === MISMATCHES_MAX) pageFeed.current?.suspend();
  return { checked, isShown, mismatches, atMs: Date.now() };
}

export function useProofs(node: string, own: Own | undefined): Proofs {
  const claims = own === undefined ? [] : claimsOf(own);
  const account = own && `${own.owner} ${own.subaccount}`;
  const keyOf = ({ name, shown }: Claim): string => `${account} ${name}: ${shown}`;
  const last = useRef<ReadonlyMap<string, Check>>(new Map());
  const checkAll = async () => {
    if (own?.isStale) last.current = new Map();
    const checks = claims.map(async (claim) => [keyOf(claim), await check(node, claim, last.current.get(keyOf(claim)))] as const);
    last.current = new Map(await Promise.all(checks));
    return last.current;
  };
  const { value: checks } = usePolled(account, checkAll, EVERY_MS);
  return new Map(claims.map((claim) => [claim.name, checks?.get(keyOf(claim))]));
}

/** `was` describes a proven value that differs from the shown one. */
export function ProofSeal({ proof, what, was }: Readonly<{ proof: Proof | undefined; what: string; was?: (value: never) => string }>) {
  if (!proof?.checked.ok || proof.isShown) return <Seal checked={proof?.checked} what={what} isShort />;
  const { value, header } = proof.checked;
  return (
    <span class="seal open" title={`The latest certified state, that of block ${numberText(header.executedHeight)}, has another value`}>
      not proven{was && `: was ${was(value as never)}`}
    </span>
  );
}

/** One line for all proofs. */
export function ProofSummary({ proofs }: { readonly proofs: Proofs }) {
  if (proofs.size === 0) return <span class="seal open summary">Your browser verifies positions and balances</span>;
  const open = [...proofs.values()].filter((proof) => !proof?.isShown);
  if (open.length === 0)
    return (
      <span class="seal proven summary" title="More than two thirds of the validators have signed them; this browser has verified that">
        <Icon name="proven" /> Position sizes and balances verified in your browser
      </span>
    );
  const failed = open.find((proof) => proof?.checked.ok === false);
  return (
    <span class="summary">
      {failed ? <Seal checked={failed.checked} what="" /> : <span class="seal open">Verifying positions and balances…</span>}
    </span>
  );
}
