/** A live chart of validators by view: the leader, the arrival of votes, and failed views. Arrow keys select a view, and a caption
 *  describes it. */

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Feed, FeedState } from "../feed/feed.ts";
import { medianOf } from "../feed/seconds.ts";
import { outcomesOf, type SeenView, voteDelayMs } from "../feed/views.ts";
import { colour, useScheme, useWidth } from "../look/scheme.ts";
import { NodeChoice } from "../source.tsx";
import { useStore } from "../store.ts";
import { capitalized, msText, spanText } from "../words.ts";
import { type Column, columnsIn, columnWidth, DELAYS_MS, type Palette, paintVotes, pictureHeight, scaleOf } from "./paint_votes.ts";
import { countShown, eachFrame } from "./playout.ts";

const DELAY_COLOURS = ["delay-1", "delay-2", "delay-3", "delay-4", "delay-5", "delay-6"] as const;
const VIEWS_CHECKED = 100;
const LOST_SHOWN = 3;

export function Votes({ feed }: { readonly feed: Feed }) {
  const state = useStore(feed.state);
  const { views, weights } = state;
  const [scaleMs, setScaleMs] = useState(0);
  const rowHeight = rowHeightFor(weights.length);
  const recent = views.slice(-VIEWS_CHECKED - 2, -2);
  return (
    <section class="panel votes" aria-labelledby="votes-title">
      <header>
        <h2 id="votes-title">Votes by view</h2>
        <Legend />
        <NodeChoice feed={feed} label="as seen by" />
      </header>
      {weights.length > 0 && (
        <div class="score">
          <ol class="rows" style={{ "--row": `${rowHeight}px` }}>
            <li class="scale">
              finality<small>0 to {msText(scaleMs)}</small>
            </li>
            {weights.map((_, validator) => (
              <Row key={validator} validator={validator} views={recent} isNarrow={rowHeight < 12} />
            ))}
          </ol>
          <Picture feed={feed} rowHeight={rowHeight} validators={weights.length} onScale={setScaleMs} />
        </div>
      )}
      <LostViews state={state} />
    </section>
  );
}

const rowHeightFor = (validators: number): number => (validators <= 8 ? 24 : validators <= 16 ? 18 : validators <= 32 ? 10 : 5);

function Row({
  validator,
  views,
  isNarrow,
}: {
  readonly validator: number;
  readonly views: readonly SeenView[];
  readonly isNarrow: boolean;
}) {
  const delays = views.flatMap((view) => voteDelayMs(view, validator) ?? []);
  const missed = views.length === 0 ? 0 : 1 - delays.length / views.length;
  const median = medianOf(delays);
  const reported = views.length === 0 ? "" : median === undefined ? "no vote" : msText(median);
  return (
    <li class={isNarrow ? "narrow" : ""}>
      <b>v{validator}</b> <span>{reported}</span>
      {missed >= 0.01 && median !== undefined && <small> {Math.round(100 * missed)} % missing</small>}
    </li>
  );
}

function Legend() {
  const words = DELAYS_MS.map((boundMs) => `< ${msText(boundMs).replace(".0", "")}`);
  return (
    <p class="legend">
      vote latency
      {[...words, "longer"].map((word, index) => (
        <span key={word}>
          <i class={DELAY_COLOURS[index]} /> {word}
        </span>
      ))}
      <span>
        <i class="none" /> no vote
      </span>
      <span>
        <i class="lost" /> failed view
      </span>
      <span>
        <i class="leads" /> leader
      </span>
    </p>
  );
}

interface PictureProps {
  readonly feed: Feed;
  readonly rowHeight: number;
  readonly validators: number;
  /** Reports the value of a full-height bar, in ms. */
  readonly onScale: (ms: number) => void;
}

/** The columns that are due to be shown and fit the width. */
function columnsAt({ views, bands }: FeedState, width: number, nowMs: number): readonly Column[] {
  const end = countShown(views, nowMs);
  // The outcome of the last views shown depends on later ones.
  const some = views.slice(Math.max(0, end - columnsIn(width)), end + 16);
  const outcomes = outcomesOf(some);
  return some.slice(0, Math.min(end, columnsIn(width))).map((view, index) => ({
    view,
    outcome: outcomes[index] ?? "open",
    isFaulted: bands.some(({ fromMs, toMs = nowMs }) => fromMs <= (some[index + 1]?.startMs ?? nowMs) && view.startMs <= toMs),
  }));
}

function Picture({ feed, rowHeight, validators, onScale }: PictureProps) {
  const frame = useRef<HTMLDivElement>(null);
  const canvas = useRef<HTMLCanvasElement>(null);
  const [selected, select] = useState<SeenView | undefined>(undefined);
  const width = useWidth(frame);
  const scheme = useScheme();
  const palette = useMemo(readPalette, [scheme]);
  const height = pictureHeight({ validators, rowHeight });

  // Paints before the browser shows the canvas, which is black until then.
  useLayoutEffect(() => {
    // Opaque, so that the browser blends nothing.
    const context = canvas.current?.getContext("2d", { alpha: false });
    if (context === null || context === undefined || width === 0) return undefined;
    const ratio = devicePixelRatio;
    context.canvas.width = width * ratio;
    context.canvas.height = height * ratio;
    let drawn = "";
    return eachFrame(feed, () => {
      const state = feed.state.value;
      const nowMs = Date.now();
      const key = `${countShown(state.views, nowMs)} ${state.nowMs}`;
      if (key === drawn) return;
      drawn = key;
      const columns = columnsAt(state, width, nowMs);
      paintVotes(context, columns, { width, validators, rowHeight, ratio, palette }, selected?.view);
      onScale(scaleOf(columns));
    });
  }, [feed, width, height, palette, selected]);

  const viewAt = (clientX: number): SeenView | undefined => {
    const columns = columnsAt(feed.state.value, width, Date.now());
    const right = canvas.current?.getBoundingClientRect().right ?? 0;
    return columns[columns.length - 1 - Math.floor((right - clientX) / columnWidth(width, columns.length))]?.view;
  };
  const step = (by: number): void => {
    const { views } = feed.state.value;
    const at = selected === undefined ? views.length - 4 : views.findIndex(({ view }) => view >= selected.view) + by;
    select(views[Math.max(0, Math.min(views.length - 1, at))]);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const by = { ArrowLeft: -1, ArrowRight: 1, PageUp: -10, PageDown: 10 }[event.key];
    if (event.key === "Escape") select(undefined);
    if (by === undefined) return;
    event.preventDefault();
    step(by);
  };
  const reported = selected === undefined ? undefined : (feed.state.value.views.find(({ view }) => view === selected.view) ?? selected);
  return (
    <div class="picture" ref={frame}>
      <div
        role="slider"
        tabIndex={0}
        aria-label="Views, the newest last; arrow keys choose one"
        aria-valuemin={feed.state.value.views[0]?.view ?? 0}
        aria-valuemax={feed.state.value.views.at(-1)?.view ?? 0}
        aria-valuenow={reported?.view ?? feed.state.value.views.at(-1)?.view ?? 0}
        aria-valuetext={reported?.why ?? "none chosen"}
        onKeyDown={onKeyDown}
        onPointerMove={(event) => event.pointerType === "mouse" && select(viewAt(event.clientX))}
        onPointerDown={(event) => select(viewAt(event.clientX))}
        onPointerLeave={(event) => event.pointerType === "mouse" && select(undefined)}
      >
        <canvas ref={canvas} style={{ width: `${width}px`, height: `${height}px` }} />
      </div>
      <p class="told">
        {reported === undefined ? "Hover over a view, or use the arrow keys, for details." : upper(reported.why)}
        {reported?.executed !== undefined && reported.height !== undefined && (
          <a href={`#/block/${reported.height}`}>Block {reported.height}</a>
        )}
      </p>
    </div>
  );
}

const upper = (text: string): string => `${capitalized(text)}. `;

function readPalette(): Palette {
  return {
    ground: colour("panel"),
    faultArea: colour("fault-area"),
    delays: DELAY_COLOURS.map(colour),
    bar: colour("accent"),
    lost: colour("bad"),
    lostArea: colour("bad-area"),
    none: colour("line"),
    ink: colour("ink"),
  };
}

function LostViews({ state: { views, nowMs, nodes, viewpoint } }: { readonly state: FeedState }) {
  const outcomes = outcomesOf(views);
  const lost = views.filter((_, index) => outcomes[index] === "lost");
  const spanMs = nowMs - (views[0]?.startMs ?? nowMs);
  if (nodes[viewpoint]?.status === undefined)
    return nodes.length === 0 ? null : <p class="soft">No response from {nodes[viewpoint]?.name}.</p>;
  if (lost.length === 0) return <p class="soft">No view failed in the last {spanText(Math.max(1_000, spanMs))}.</p>;
  return (
    <>
      <h3>
        {lost.length === 1 ? "One view" : `${lost.length} views`} failed in the last {spanText(spanMs)}
      </h3>
      <ul class="lost-views">
        {lost
          .slice(-LOST_SHOWN)
          .reverse()
          .map(({ view, startMs, why }) => (
            <li key={view}>
              <time>{spanText(nowMs - startMs)} ago</time> {upper(why)}
            </li>
          ))}
      </ul>
    </>
  );
}
