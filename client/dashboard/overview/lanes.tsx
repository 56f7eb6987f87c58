/** The two mempools, and the share of blocks that builders made. */

import type { Feed } from "../feed/feed.ts";
import { type Durations, quantileMs } from "../feed/node_status.ts";
import { useStore } from "../store.ts";
import { unitsOf } from "../units.ts";
import { useAssets } from "../use_assets.ts";
import { bytesText, countOf, msText, numberText, shortHash } from "../words.ts";

export function Lanes({ feed }: { readonly feed: Feed }) {
  const { nodes, viewpoint, hasMoney } = useStore(feed.state);
  const status = nodes[viewpoint]?.status ?? nodes.find((node) => node.status !== undefined)?.status;
  const catalog = useAssets(status?.builders === undefined || !hasMoney ? undefined : nodes[viewpoint]?.path);
  if (status === undefined) return null;
  const paidText = (paid: bigint): string => (catalog === undefined ? "…" : unitsOf(catalog).amountText(catalog.feeAsset, paid));
  const { pool, sealing, builders } = status;
  return (
    <div class="cards">
      <section class="panel">
        <h2>Mempool</h2>
        <p class="large">{numberText(pool.transactions)}</p>
        <p class="soft">{pool.transactions === 0 ? "empty" : `pending, ${bytesText(pool.bytes)}`}</p>
      </section>
      {sealing !== undefined && (
        <section class="panel">
          <h2>Encrypted mempool</h2>
          {sealing.isLive ? (
            <ol class="steps">
              <Step name="pending" count={sealing.pool.transactions} />
              <Step name="ordered" count={sealing.ordered} />
              <Step name="decrypted" count={sealing.opening.count} />
            </ol>
          ) : (
            <p>{sealing.detail}</p>
          )}
          <p class="soft">
            {sealing.opening.count === 0
              ? "nothing decrypted yet"
              : `median time from final order to decryption: ${msText(medianMs(sealing.opening))}`}
          </p>
        </section>
      )}
      {builders !== undefined && hasMoney && (
        <section class="panel">
          <h2>Builders</h2>
          <Shares builders={builders.blocksByBuilders} proposers={builders.blocksBySelf} />
          <p class="soft">
            {countOf(builders.links, "builder")} connected, {countOf(builders.bidsReceived, "bid")}, {paidText(builders.paid)} paid
            {builders.lastBlock?.builder !== undefined && (
              <>
                ; last <a href={`#/account/${builders.lastBlock.builder}`}>{shortHash(builders.lastBlock.builder)}</a> for{" "}
                {paidText(builders.lastBlock.paid)}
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
