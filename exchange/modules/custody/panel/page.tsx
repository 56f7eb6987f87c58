/** The books of custody, its witnesses, and the withdrawals that are not paid yet. All of it is one node's word, and none is the contract's. */

import { Facts, Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../../client/dashboard/look/table.tsx";
import { useQuery } from "../../../../client/dashboard/use_query.ts";
import { amountText, countOf, numberText, shortHash, spanText } from "../../../../client/dashboard/words.ts";
import { t } from "../../../../types/schema/index.ts";
import { useCatalog } from "../../../client/dashboard/use_catalog.ts";
import { type CustodyState, custody } from "../api.ts";
import { boundsLosses } from "../versions.ts";
import { isStopped, presentFeeOf, uncoveredOf } from "../wire/books.ts";
import { addressOf, NOBODY, quorumOf } from "../wire/terms.ts";

const readStatus = t.object(custody.queries.overview.output).read;
const readVoids = t.object(custody.queries.voiding.output).read;
const readOpen = t.object(custody.queries.open.output).read;

interface Props {
  readonly state: CustodyState;
  readonly money: (units: bigint) => string;
}

export function Page({ node }: PageProps) {
  const state = useQuery(node, "custody/queries/overview", readStatus);
  const catalog = useCatalog(node);
  if (!state) return <Nothing answer={state} what="custody" />;
  const symbol = catalog?.assets.find(({ asset }) => asset === state.asset)?.symbol ?? `asset ${state.asset}`;
  const money = (units: bigint): string => `${amountText(units, state.decimals)} ${symbol}`;
  return (
    <>
      <Books state={state} money={money} />
      <Witnesses state={state} money={money} />
      <Withdrawals node={node} state={state} money={money} />
    </>
  );
}

function Books({ state, money }: Props) {
  const { supply, waiting, unpaid, alarms } = state;
  const deficit = uncoveredOf(state);
  const facts = [
    ["Contract", <code key="contract">{addressOf(state.contract)}</code>],
    ["EVM chain", `${state.evmChainId}`],
    ["Entries applied", numberText(state.count)],
    ["Hash of the log", <code key="hash">{state.logHash}</code>],
    ["Supply", money(supply)],
    ["Waiting credits", money(waiting)],
    ["Unpaid withdrawals", money(unpaid)],
    ["The contract must hold", money(supply + waiting + unpaid)],
    ["Held withdrawals", numberText(state.heldCount)],
    ["Owed by accounts", money(state.owed)],
    ["Covered by the venue", money(state.covered + state.burnt)],
    ["Withheld of deposits", money(state.withheld)],
    ["Current withdrawal fee", money(presentFeeOf(state, state.quotedFee))],
    ["Largest withdrawal", money(state.withdrawalMax)],
  ] as const;
  return (
    <section class="panel">
      <h1>Custody</h1>
      {isStopped(state) && (
        <p role="alert" class="warn">
          Credits are stopped by {state.stoppingGuardian === NOBODY ? "a witness" : "the guardian"}. No entry is applied until they resume.
        </p>
      )}
      {state.isUnderRepair && (
        <p role="alert" class="warn">
          A repair is under way, so nobody can withdraw.{" "}
          {boundsLosses(state.version)
            ? "It can end once no deficit is left."
            : state.isApproved
              ? "Its list is approved, and must be applied."
              : "The witnesses must approve its list."}
        </p>
      )}
      {alarms > 0 && (
        <p role="alert" class="warn">
          {countOf(alarms, "entry has", "entries have")} raised an alarm. The module's events say why.
        </p>
      )}
      {deficit > 0n && (
        <p role="alert" class="warn">
          No deposit backs {money(deficit)} of these books. The venue must cover that in the contract.
          {boundsLosses(state.version) && " Until then nobody can withdraw, and deposits may be withheld."}
        </p>
      )}
      <Facts facts={facts} />
      <p>
        <code>sealstone custody status</code> compares these figures with the contract.
      </p>
    </section>
  );
}

function Witnesses({ state: { witnesses, count, stoppingWitnesses }, money }: Props) {
  const rows = witnesses.map(({ account, address, reported, quote, quotedAtMs }, position) => [
    <AccountLink key="account" id={account} />,
    <code key="address">{shortHash(addressOf(address))}</code>,
    reported === 0 ? "–" : numberText(reported),
    reported === 0 || reported >= count ? "–" : countOf(count - reported, "entry", "entries"),
    quotedAtMs === 0 ? "–" : money(quote),
    (stoppingWitnesses >> position) % 2 === 1 ? "yes" : "–",
  ]);
  return (
    <section class="panel">
      <h2>Witnesses</h2>
      <p>
        An entry needs {quorumOf(witnesses.length)} of {witnesses.length}. A witness that is slower than those does not report it.
      </p>
      <Table heads={["Account", "EVM address", "Last entry reported", "Not reported since", "Quoted fee", "Stops credits"]} rows={rows} />
    </section>
  );
}

function Withdrawals({ node, state, money }: Props & { readonly node: string }) {
  const page = useQuery(node, `custody/queries/open?from=${NOBODY}&unsignedBy=${NOBODY}`, readOpen);
  const voids = useQuery(node, `custody/queries/voiding?from=${NOBODY}`, readVoids)?.voids ?? [];
  const voidTexts = new Map(
    voids.map(({ id, isCancelled, signatures }) => [id, `${isCancelled ? "cancelled, " : ""}${signatures.length} signed`]),
  );
  const shown = (page?.withdrawals ?? []).toSorted((left, right) => left.number - right.number);
  const rows = shown.map(({ id, account, to, amount, signatures, timeMs }) => [
    <code key="id">{shortHash(id)}</code>,
    <AccountLink key="account" id={account} />,
    <code key="to">{shortHash(addressOf(to))}</code>,
    money(amount),
    <span key="signed" class={signatures.length < quorumOf(state.witnesses.length) ? "warn" : undefined}>
      {signatures.length} of {state.witnesses.length}
    </span>,
    voidTexts.get(id) ?? "–",
    spanText(Math.max(0, state.timeMs - timeMs)),
  ]);
  return (
    <section class="panel">
      <h2>Unpaid withdrawals</h2>
      {state.openCount === 0 ? (
        <p>There are none{state.heldCount > 0 && ", but for those that the repair holds"}.</p>
      ) : (
        <Table heads={["Id", "Account", "To", "Amount", "Signed", "Void", "Age"]} rows={rows} />
      )}
      {typeof page?.next === "string" && (
        <p>
          These are {shown.length} of {numberText(state.openCount)}.
        </p>
      )}
    </section>
  );
}

const AccountLink = ({ id }: { readonly id: string }) => <a href={`#/account/${id}`}>{shortHash(id)}</a>;
