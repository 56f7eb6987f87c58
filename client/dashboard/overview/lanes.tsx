/** Where transactions wait, and who builds blocks. */

import type { Feed } from "../feed/feed.ts";
import { type Durations, quantileMs } from "../feed/node_status.ts";
import { useStore } from "../store.ts";
import { bytesText, countOf, msText, numberText, shortHash } from "../words.ts";

export function Lanes({ feed }: { readonly feed: Feed }) {
  const { nodes, viewpoint } = useStore(feed.state);
  const status = nodes[viewpoint]?.status ?? nodes.find((node) => node.status !== undefined)?.status;
  if (status === undefined) return null;
  const { pool, sealing, builders } = status;
  return (
    <div class="cards">
      <section class="panel">
        <h2>Open pool</h2>
        <p class="large">{numberText(pool.transactions)}</p>
        <p class="soft">{pool.transactions === 0 ? "nothing waits" : `waiting, ${bytesText(pool.bytes)}`}</p>
      </section>
      {sealing !== undefined && (
        <section class="panel">
          <h2>Sealed lane</h2>
          {sealing.isLive ? (
            <ol class="steps">
              <Step name="waiting" count={sealing.pool.transactions} />
              <Step name="ordered, closed" count={sealing.ordered} />
              <Step name="opened" count={sealing.opening.count} />
            </ol>
          ) : (
            <p>{sealing.detail}</p>
          )}
          <p class="soft">
            {sealing.opening.count === 0
              ? "none was opened yet"
              : `half of them opened ${msText(medianMs(sealing.opening))} after their order was final`}
          </p>
        </section>
      )}
      {builders !== undefined && (
        <section class="panel">
          <h2>Builders</h2>
          <Shares builders={builders.blocksByBuilders} proposers={builders.blocksBySelf} />
          <p class="soft">
            {countOf(builders.links, "builder")} linked, {countOf(builders.bidsReceived, "bid")}, {numberText(builders.paid)} paid
            {builders.lastBlock?.builder !== undefined && (
              <>
                ; last <a href={`#/account/${builders.lastBlock.builder}`}>{shortHash(builders.lastBlock.builder)}</a> for{" "}
                {numberText(builders.lastBlock.paid)}
              </>
            )}
          </p>
        </section>
      )}
    </div>
  );
}

const medianMs = (to: Durations): number | undefined => quantileMs([{ from: undefined, to }], 0.5);

function Step({ name, count }: { readonly name: string; readonly count: number }) {
  return (
    <li>
      <b>{numberText(count)}</b> {name}
    </li>
  );
}

function Shares({ builders, proposers }: { readonly builders: number; readonly proposers: number }) {
  const share = builders + proposers === 0 ? 0 : builders / (builders + proposers);
  return (
    <>
      <p class="large">{Math.round(100 * share)} %</p>
      <p class="soft">
        of blocks built by builders ({numberText(builders)} of {numberText(builders + proposers)})
      </p>
    </>
  );
}
