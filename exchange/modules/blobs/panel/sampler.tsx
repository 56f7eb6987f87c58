/** DA5: one sampling by this browser. The worker proves the blob's record; the page draws the chunks, and shows each as it verifies. */

import { useEffect, useState } from "preact/hooks";
import { runTask } from "../../../../client/dashboard/proof/prove.ts";
import { bytesText, numberText } from "../../../../client/dashboard/words.ts";
import type { Answer } from "../../../../client/http.ts";
import { createRouteCaller } from "../../../../client/route_caller.ts";
import type { ProvenBlob } from "../client/light.ts";
import { askSamples, type BlobSample, drawIndices, type Sampling } from "../client/sampling.ts";
import { SAMPLING_BITS } from "../wire/layout.ts";

interface Progress {
  readonly drawn?: Omit<Sampling, "bytes">;
  readonly samples: readonly BlobSample[];
  /** Why the record is not proven. */
  readonly unproven?: string;
  readonly answer?: Answer<Sampling>;
}

const [DEADLINE_MS, AGAIN_MS] = [15_000, 500];
/** The event of a blob comes a few blocks before its proof. */
const PASSING = ["blobNotFound", "blobNotCertified", "notCertified", "stale", "unanswered"];
const PROOFS_MAX = 20;
/** Between two chunks, so that the page is painted. */
const PAINT_MS = 16;

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

async function run(node: string, number: number, update: (progress: Progress) => void, signal: AbortSignal): Promise<void> {
  const task = { type: "blob", number };
  let proven = await runTask<ProvenBlob>(node, task);
  for (let count = 1; !proven.ok && PASSING.includes(proven.reason) && count < PROOFS_MAX && !signal.aborted; count++) {
    await pause(AGAIN_MS);
    proven = await runTask<ProvenBlob>(node, task);
  }
  if (!proven.ok) return update({ samples: [], unproven: proven.reason });
  const drawn = { blob: proven.value, indices: drawIndices(proven.value) };
  const samples: BlobSample[] = [];
  update({ drawn, samples });
  const onSample = (sample: BlobSample): Promise<void> => {
    samples.push(sample);
    update({ drawn, samples });
    return pause(PAINT_MS);
  };
  const call = createRouteCaller({ baseUrl: new URL(node, document.baseURI).href, deadlineMs: DEADLINE_MS });
  update({ drawn, samples, answer: await askSamples(call, drawn, { onSample, signal }) });
}

export function Sampler({ node, number, onAgain }: { readonly node: string; readonly number: number; readonly onAgain: () => void }) {
  const [progress, setProgress] = useState<Progress>({ samples: [] });
  useEffect(() => {
    const ending = new AbortController();
    void run(node, number, (next) => ending.signal.aborted || setProgress(next), ending.signal);
    return () => ending.abort();
  }, [node, number]);
  const { drawn, samples } = progress;
  return (
    <section class="panel sampling">
      <h2>Sampling blob {number}</h2>
      <p role="status">
        <Verdict {...progress} />
      </p>
      <ol aria-label="Pieces drawn at random">
        {drawn?.indices.map((index, at) => {
          const state = samples[at] === undefined ? "open" : samples[at].isValid ? "proven" : "false";
          return (
            <li key={at} class={`seal ${state}`}>
              {{ open: "…", proven: "✓", false: "✗" }[state]} piece {index}
            </li>
          );
        })}
      </ol>
      <button type="button" onClick={onAgain}>
        Draw again
      </button>
    </section>
  );
}

function Verdict({ drawn, samples, unproven, answer }: Progress) {
  if (unproven === "blobNotFound") return <>Validators no longer keep this blob.</>;
  if (unproven !== undefined) return <>No verdict: this node does not prove the blob's root ({unproven}).</>;
  if (drawn === undefined) return <>Proving the blob's root…</>;
  const counts = `${samples.length} of ${drawn.indices.length} pieces, drawn from ${numberText(drawn.blob.pieces)},`;
  if (answer === undefined) return <>{counts} are checked.</>;
  if (answer.ok) {
    return (
      <>
        <strong>Available.</strong> {counts} verify in your browser ({bytesText(answer.value.bytes)}). A blob that cannot be rebuilt passes
        at most once in 2<sup>{SAMPLING_BITS}</sup> tries.
      </>
    );
  }
  const { failure } = answer;
  if (failure.type === "malformed") return <strong class="seal false">Invalid data from this node: {failure.message}.</strong>;
  if (failure.type !== "refused") return <>No verdict: the node does not respond.</>;
  if (failure.code === "busy") return <>No verdict: the node is busy. Draw again.</>;
  return <strong class="seal false">Not available from this node: {failure.message}.</strong>;
}
