/** The rollups, and the escrow, claims and disputes of one of them. All of it is one node's word. */

import { useState } from "preact/hooks";
import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import { useResponse } from "../../../../client/dashboard/explorer/use_response.ts";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../../client/dashboard/look/table.tsx";
import { unitsOf } from "../../../../client/dashboard/units.ts";
import { useQuery } from "../../../../client/dashboard/use_query.ts";
import { numberText, shortHash, spanText } from "../../../../client/dashboard/words.ts";
import { t } from "../../../../types/schema/index.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";

const [LISTED_MAX, SHOWN_MAX] = [256, 10];
const counts = { batches: t.u64, steps: t.u64, finalSteps: t.u64, queued: t.u64, taken: t.u64, refuted: t.u64, forced: t.u64 };
const LIST = t.object({ rollups: t.list(t.object({ rollup: t.u32, sequencer: t.account, ...counts }), LISTED_MAX) });
const claim = t.object({ claim: t.u64, claimant: t.account, fromSteps: t.u64, steps: t.u64, root: t.hash, endsMs: t.u64, disputes: t.u32 });
const dispute = t.object({ claim: t.u64, challenger: t.account, low: t.u64, high: t.u64, turn: t.string, deadlineMs: t.u64 });
const STATE = t.object({
  bond: t.u128,
  periodMs: t.u32,
  forceMs: t.u32,
  disputeMs: t.u64,
  overdue: t.u16,
  escrows: t.list(t.object({ asset: t.u32, held: t.u128, deposited: t.u128, exited: t.u128 }), LISTED_MAX),
  claims: t.list(claim, LISTED_MAX),
  disputes: t.list(dispute, LISTED_MAX),
});
const resolved = t.object({ claim: t.u64, challenger: t.account, outcome: t.string, isTimeout: t.bool, step: t.u64, reward: t.u128 });
const RESOLVED = t.object({ events: t.list(t.object({ height: t.u64, fields: resolved }), SHOWN_MAX) });
const TURNS: Readonly<Record<string, string>> = {
  bisect: "claimant names the midpoint",
  choose: "challenger picks a half",
  prove: "claimant proves the step",
};

const accountLink = (account: string) => <a href={`#/account/${account}`}>{shortHash(account)}</a>;

export function Page({ node }: PageProps) {
  const [from, setFrom] = useState(1);
  const [chosen, setChosen] = useState(0);
  const list = useQuery(node, `rollups/queries/list?from=${from}`, LIST.read);
  if (!list) return <Nothing answer={list === null ? null : undefined} what="rollups module" />;
  const shown = (list.rollups.find(({ rollup }) => rollup === chosen) ?? list.rollups[0])?.rollup;
  const hasMore = list.rollups.length === LISTED_MAX;
  return (
    <>
      <section class="panel">
        <h1>Rollups</h1>
        <p>
          Programs that run off the chain, as this node reports them. <code>sealstone rollup verify</code> checks their claims.
          {shown === undefined && " None has been created yet."}
        </p>
        <Table
          heads={["Rollup", "Sequencer", "Batches", "Forced", "Steps", "Final", "In the inbox", "Claims refuted"]}
          rows={list.rollups.map((each) => [
            <button key={each.rollup} type="button" aria-pressed={each.rollup === shown} onClick={() => setChosen(each.rollup)}>
              Rollup {each.rollup}
            </button>,
            accountLink(each.sequencer),
            ...[each.batches, each.forced, each.steps, each.finalSteps, each.queued - each.taken, each.refuted].map(numberText),
          ])}
        />
        {(hasMore || from > 1) && (
          <button type="button" onClick={() => setFrom(hasMore ? from + LISTED_MAX : 1)}>
            {hasMore ? "Next page" : "First page"}
          </button>
        )}
      </section>
      {shown !== undefined && <Rollup key={shown} node={node} rollup={shown} />}
    </>
  );
}

function Rollup({ node, rollup }: { readonly node: string; readonly rollup: number }) {
  const state = useQuery(node, `rollups/queries/stateOf?rollup=${rollup}`, STATE.read);
  const catalog = useCatalog(node);
  const ended = useResponse(`${node}/v1/modules/rollups/events/resolved?where.rollup=${rollup}&count=${SHOWN_MAX}`, RESOLVED.read, 1_000);
  if (!state || !catalog) return null;
  const { amountText } = unitsOf(catalog);
  const leftText = (endMs: number): string => (endMs > state.disputeMs ? spanText(endMs - state.disputeMs) : "none");
  const rangeText = (low: number, high: number): string => `${numberText(low)} to ${numberText(high)}`;
  return (
    <section class="panel">
      <h2>Rollup {rollup}</h2>
      <p>
        A claim locks {amountText(catalog.feeAsset, state.bond)}, and can be disputed for {spanText(state.periodMs)}. Anybody may post an
        inbox entry after {spanText(state.forceMs)}.{state.overdue > 0 && <strong> The sequencer has left entries overdue.</strong>}
      </p>
      <Table
        heads={["In escrow", "Deposited", "Paid out"]}
        rows={state.escrows.map(({ asset, held, deposited, exited }) =>
          [held, deposited, exited].map((amount) => amountText(asset, amount)),
        )}
      />
      <Table
        heads={["Open claim", "Claimant", "Steps", "Root", "Time left", "Disputes"]}
        rows={state.claims.map((each) => [
          each.claim,
          accountLink(each.claimant),
          rangeText(each.fromSteps, each.steps),
          shortHash(each.root),
          leftText(each.endsMs),
          each.disputes,
        ])}
      />
      <Table
        heads={["Disputed claim", "Challenger", "Steps in question", "Next move", "Time left"]}
        rows={state.disputes.map((each) => [
          each.claim,
          accountLink(each.challenger),
          rangeText(each.low, each.high),
          TURNS[each.turn],
          leftText(each.deadlineMs),
        ])}
      />
      <Table
        heads={["Decided claim", "Challenger", "Outcome", "Winner's reward", "Block"]}
        rows={(ended?.events ?? []).map(({ height, fields }) => [
          fields.claim,
          accountLink(fields.challenger),
          fields.outcome === "refunded"
            ? "stake refunded"
            : `${fields.outcome} ${fields.isTimeout ? "by timeout" : `at step ${numberText(fields.step)}`}`,
          amountText(catalog.feeAsset, fields.reward),
          <a key={height} href={`#/block/${height}`}>
            {numberText(height)}
          </a>,
        ])}
      />
    </section>
  );
}
