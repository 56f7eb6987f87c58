/** The page of a block: its proposer, its transactions and the verification of its certificate. */

import { useState } from "preact/hooks";
import type { Height } from "../../../types/ids.ts";
import { certificateRoute } from "../../../types/rpc/chain.ts";
import { type Infer, select } from "../../../types/schema/index.ts";
import { Table } from "../look/table.tsx";
import { useProof } from "../proof/prove.ts";
import type { Checked } from "../proof/questions.ts";
import { asShown, Seal } from "../proof/seal.tsx";
import type { Units } from "../units.ts";
import { countOf, dateText, numberText, shortHash } from "../words.ts";
import { Facts, Nothing } from "./facts.tsx";
import { resultText } from "./reasons.ts";
import { blockOf, isUnexecuted, type ShownBlock } from "./responses.ts";
import { useResponse } from "./use_response.ts";

const ROWS_FIRST = 50;
const certified = select(certificateRoute.response, [{ certificate: ["signers", { ballot: ["kind", "height"] }] }]);

export function BlockPage({ node, name, units }: { readonly node: string; readonly name: string; readonly units: Units }) {
  const block = useResponse(`${node}/v1/blocks/${encodeURIComponent(name)}`, blockOf, isUnexecuted);
  const question = block ? ({ type: "block", height: block.height as Height } as const) : undefined;
  const proof = useProof<"block">(node, question, `${block?.height}`);
  const finality = useResponse(block ? `${node}/v1/certificates/${block.height}?fast=1` : undefined, certified.read);
  if (!block) return <Nothing answer={block} what={`final block ${name.slice(0, 64)}`} />;
  const { height, hash, parentHash, timeMs, proposer, view, builder, paid, transactionCount, sealedCount } = block;
  return (
    <section class="panel">
      <header class="title">
        <h1>Block {numberText(height)}</h1>
        <Seal checked={asShown(proof, (proven) => isShown(proven, block))} what={`Block ${height}, its position and its transactions`} />
        <nav aria-label="Adjacent blocks">
          {height > 1 && <a href={`#/block/${height - 1}`}>← {numberText(height - 1)}</a>}
          <a href={`#/block/${height + 1}`}>{numberText(height + 1)} →</a>
        </nav>
      </header>
      <Facts
        facts={[
          ["Time", dateText(timeMs)],
          ["Proposed by", `v${proposer}, in view ${numberText(view)}`],
          ["Final by (unverified)", finality ? certificateText(finality, height) : "…"],
          ["Built by", builder === undefined ? "its proposer" : <a href={`#/account/${builder}`}>{shortHash(builder)}</a>],
          ...(builder === undefined ? [] : [["Paid to the proposer", units.amountText(units.feeAsset, paid)] as const]),
          ["Transactions", `${numberText(transactionCount)}, ${numberText(sealedCount)} of them sealed`],
          ["Hash", <code key="hash">{hash}</code>],
          [
            "Parent block",
            <a key="parent" href={`#/block/${parentHash}`}>
              {shortHash(parentHash)}
            </a>,
          ],
        ]}
      />
      <Results block={block} />
    </section>
  );
}

function certificateText({ certificate: { ballot, signers } }: Infer<typeof certified>, height: number): string {
  const name = `${ballot.kind === "fastVote" ? "fast" : "commit"} certificate`;
  const whose = ballot.height === height ? `its ${name}` : `the ${name} of block ${numberText(ballot.height)}`;
  return `${whose}, signed by ${countOf(signers.length, "validator")}`;
}

function isShown({ value, header }: Extract<Checked<"block">, { readonly ok: true }>, block: ShownBlock): boolean {
  const named = new Set<string>(value.transactions);
  return (
    value.hash === block.hash &&
    value.transactions.join() === block.transactions.join() &&
    (["parentHash", "timeMs", "proposer", "view", "transactionCount", "sealedCount"] as const).every(
      (name) => header[name] === block[name],
    ) &&
    block.results.every(({ hash, lane }) => lane === "bundle" || named.has(hash))
  );
}

function Results({ block }: { readonly block: ShownBlock }) {
  const { results } = block;
  const [count, setCount] = useState(ROWS_FIRST);
  const shown = results.slice(0, count);
  // A builder's bundle is known only by its receipts.
  const isEmpty = block.transactionCount === 0 && results.length === 0 && (block.builder === undefined || !isUnexecuted(block));
  if (isEmpty) return <p class="soft">This block has no transactions.</p>;
  if (isUnexecuted(block)) return <p role="status">This block is final, but not executed yet.</p>;
  return (
    <>
      <Table
        heads={["Transaction", "Lane", "Result (unverified)"]}
        rows={shown.map((result) => [
          <a key="hash" href={`#/transaction/${result.hash}`}>
            <code>{shortHash(result.hash)}</code>
          </a>,
          result.lane,
          <span key="result" class={result.code === 0 ? "" : "failed"}>
            {resultText(result)}
          </span>,
        ])}
      />
      {results.length > count && (
        <button type="button" onClick={() => setCount(count + 500)}>
          Show more of {numberText(results.length)}
        </button>
      )}
    </>
  );
}
