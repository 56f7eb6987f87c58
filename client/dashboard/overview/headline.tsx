/** The headline: whether the chain is finalizing, its height and the age of its last block, or why it has stopped. */

import { useEffect, useRef } from "preact/hooks";
import type { Feed } from "../feed/feed.ts";
import { Icon } from "../look/icon.tsx";
import { useStore } from "../store.ts";
import { countOf, msText, numberText, spanText } from "../words.ts";
import { HeadProof } from "./head_proof.tsx";
import { eachFrame, heightShown } from "./playout.ts";

export function Headline({ feed }: { readonly feed: Feed }) {
  const { verdict, finality, testnet, views, nodes, viewpoint } = useStore(feed.state);
  const { state, word, sentence } = verdict;
  const isFast = nodes.some(({ status }) => status?.fastFromHeight !== undefined);
  const lastSecond = views.filter(({ startMs, executed }) => executed !== undefined && startMs > Date.now() - 5_000);
  const perSecond = lastSecond.reduce((sum, { executed }) => sum + (executed?.transactionCount ?? 0), 0) / 5;
  // The views of a node that is down or cut off say nothing about the chain.
  const isCounted = nodes[viewpoint]?.isCurrent === true;
  return (
    <section class={`headline ${state}`} aria-label="Is it final?">
      <div class="answer" role="status">
        <Icon name={state} />
        <div>
          <h1>{word}</h1>
          <p class="sentence">{sentence}</p>
        </div>
      </div>
      <dl class="figures">
        <Height feed={feed} />
        <Figure
          name={isFast ? "Time to finality (fast mode)" : "Time to finality"}
          value={msText(finality.medianMs)}
          more={finality.slowMs === undefined ? "no transactions" : `p99: ${msText(finality.slowMs)}`}
        />
        <Figure
          name="Throughput"
          value={isCounted ? `${numberText(Math.round(perSecond))} tx/s` : "–"}
          more={isCounted ? `${countOf(Math.round(lastSecond.length / 5), "block")}/s` : "not known"}
        />
      </dl>
      <ul class="faults" aria-label="Faults">
        {testnet?.faults.map(({ fault }) => (
          <li key={fault}>{fault}</li>
        ))}
      </ul>
      <HeadProof feed={feed} />
    </section>
  );
}

function Figure({ name, value, more }: { readonly name: string; readonly value: string; readonly more: string }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>
        {value} <small>{more}</small>
      </dd>
    </div>
  );
}

/** Updates the DOM directly, since rendering again for each block would cost too much. */
function Height({ feed }: { readonly feed: Feed }) {
  const height = useRef<HTMLSpanElement>(null);
  const age = useRef<HTMLSpanElement>(null);
  useEffect(() => {
    const write = (element: HTMLElement | null, text: string): void => {
      if (element !== null && element.textContent !== text) element.textContent = text;
    };
    return eachFrame(feed, () => {
      const { views, finalHeight, lastFinalMs, nodes, viewpoint, verdict } = feed.state.value;
      const nowMs = Date.now();
      const isMoving = verdict.state === "final" && nodes[viewpoint]?.isCurrent === true;
      const shown = isMoving ? Math.min(finalHeight, heightShown(views, nowMs) ?? finalHeight) : finalHeight;
      write(height.current, numberText(shown));
      write(age.current, lastFinalMs === undefined ? "" : `${spanText(nowMs - lastFinalMs)} ago`);
    });
  }, [feed]);
  return (
    <div class="height">
      <dt>Height</dt>
      <dd style={{ minWidth: `${numberText(feed.state.value.finalHeight).length}ch` }}>
        <span class="number" ref={height} /> <small class="age" ref={age} />
      </dd>
    </div>
  );
}
