/** Keeps the page up to date. It polls one node for its latest views twice a second and all nodes for their status once a second (less
 *  often on a calm page), and merges the responses into one state. */

import { listOf } from "../../json.ts";
import { ask } from "../ask.ts";
import { after, type Pace } from "../attention.ts";
import { reloadIfReplaced, type Site } from "../site.ts";
import { createStore, type Store } from "../store.ts";
import { type Durations, type NodeStatus, nodeStatusOf, quantileMs } from "./node_status.ts";
import {
  absentVotersOf,
  askTestnetStatus,
  type Band,
  bandsAfter,
  createControl,
  type TestnetControl,
  type TestnetStatus,
} from "./testnet.ts";
import { type Verdict, verdictOf } from "./verdict.ts";
import { bestNodeOf, createCurrentHeight } from "./viewpoint.ts";
import { createViewWindow, latestViewsOf, type SeenView, type ViewWindow } from "./views.ts";

export interface NodeRow {
  readonly name: string;
  /** The URL prefix before `/v1`. */
  readonly path: string;
  readonly status: NodeStatus | undefined;
  /** It responds, and has the blocks that were final a moment ago. */
  readonly isCurrent: boolean;
  /** Recent CPU use, as a share of one core. */
  readonly cpuShare: number | undefined;
}

export interface FeedState {
  readonly nowMs: number;
  readonly verdict: Verdict;
  readonly finalHeight: number;
  readonly lastFinalMs: number | undefined;
  /** The views as one node observed them. */
  readonly views: readonly SeenView[];
  readonly weights: readonly number[];
  /** The node from which the page reads. */
  readonly viewpoint: number;
  /** The user has chosen that node, so the page stays with it whatever happens to it. */
  readonly isChosen: boolean;
  readonly nodes: readonly NodeRow[];
  /** Time to finality of open transactions, over the last ten seconds. */
  readonly finality: { readonly medianMs: number | undefined; readonly slowMs: number | undefined };
  readonly testnet: TestnetStatus | undefined;
  /** The last request for `testnet` has failed. */
  readonly isTestnetLost: boolean;
  readonly hasMarkets: boolean;
  /** Undefined until a node has responded. */
  readonly hasMoney: boolean | undefined;
  readonly bands: readonly Band[];
}

export interface Feed {
  readonly site: Site;
  readonly state: Store<FeedState>;
  /** Undefined if this page cannot inject faults. */
  readonly control: TestnetControl | undefined;
  /** Makes the page read from this node. With undefined, the page chooses a current one. */
  watch(node: number | undefined): void;
}

/** The time span of the charts. */
export const SPAN_MS = 120_000;
/** A hidden page still polls, to keep the tab's title up to date. */
const VIEWS_PACE = { lively: 500, calm: 2_000, hidden: 5_000 };
export const STATUS_PACE = { lively: 1_000, calm: 2_000, hidden: 5_000 };
const VIEWS_ASKED = 512;
/** Enough views for the first picture, so that it need not wait for older ones. */
const VIEWS_FIRST = 16;
/** The window over which finality and CPU use are measured. */
const LOOKS_MS = 10_000;

export function startFeed(site: Site): Feed {
  const looks: NodeStatus[][] = site.nodes.map(() => []);
  const answers = site.nodes.map(() => true);
  const control = site.token === undefined ? undefined : createControl(site.token, askTestnet);
  let currentHeightAfter = createCurrentHeight();
  let window: ViewWindow = createViewWindow(SPAN_MS);
  let chosen: number | undefined;
  let viewpoint = 0;
  let weights: readonly number[] = [];
  let highest = { height: 0, atMs: undefined as number | undefined };
  let testnet: TestnetStatus | undefined;
  const testnetRequests = { sent: 0, taken: 0 };
  let currentHeight = 0;
  let hasMarkets = false;
  let hasMoney: boolean | undefined;
  let bands: readonly Band[] = [];

  function noteHeight(height: number, atMs: number | undefined): void {
    if (height > highest.height || (height === highest.height && atMs !== undefined && highest.atMs === undefined))
      highest = { height, atMs };
  }

  const rowsOf = (): readonly NodeRow[] =>
    site.nodes.map((path, index) => rowOf({ path, index, currentHeight, looks: looks[index] ?? [], isAnswering: answers[index] === true }));

  function show(): void {
    const nowMs = Date.now();
    const nodes = rowsOf();
    const witnesses = nodes.map(({ name, status }) => ({ name, said: status }));
    const spans = nodes.flatMap(({ status }, index) => (status === undefined ? [] : [spanOf(looks[index] ?? [], status)]));
    const { views } = window;
    const isAsked = looks.some((each) => each.length > 0) || answers.includes(false);
    state.set({
      verdict: verdictOf({
        witnesses: isAsked ? witnesses : [],
        lastFinalMs: highest.atMs,
        nowMs,
        weights,
        reportedWhy: testnet?.why,
        reportedAbsent: testnet && absentVotersOf(testnet),
      }),
      nowMs,
      finalHeight: highest.height,
      lastFinalMs: highest.atMs,
      views,
      weights,
      viewpoint,
      isChosen: chosen !== undefined,
      nodes,
      testnet,
      isTestnetLost: testnet === undefined && testnetRequests.taken > 0,
      hasMoney,
      bands,
      hasMarkets,
      finality: { medianMs: quantileMs(spans, 0.5), slowMs: quantileMs(spans, 0.99) },
    });
  }

  async function askViews(): Promise<void> {
    const { next: from, views } = window;
    if (views.length === 0) await takeViews({ from, count: VIEWS_FIRST });
    await takeViews({ from, count: VIEWS_ASKED });
  }

  async function takeViews({ from, count }: { readonly from: number; readonly count: number }): Promise<void> {
    const node = viewpoint;
    const json = await ask(`${site.nodes[node]}/v1/views/latest?from=${from}&count=${count}`);
    const nowMs = Date.now();
    const latest = latestViewsOf(json, nowMs);
    if (node !== viewpoint) return;
    if (latest === undefined) {
      answers[node] = false;
      chooseViewpoint();
    } else {
      weights = latest.weights;
      window.take(latest.views, nowMs);
      noteHeight(latest.finalHeight, latest.lastFinalMs);
    }
    show();
  }

  /** A testnet returns all nodes' statuses in one response, since each request costs a browser several milliseconds. */
  async function askStatuses(): Promise<void> {
    const reported =
      site.testnet === undefined ? [await ask("v1/status")] : listOf(await ask("statuses"), (each) => each, site.nodes.length);
    for (const index of site.nodes.keys()) takeStatus(index, nodeStatusOf(reported?.[index]));
    const before = viewpoint;
    const polledHeight = Math.max(0, ...rowsOf().map(({ status }) => status?.finalHeight ?? 0));
    currentHeight = currentHeightAfter(polledHeight, Date.now(), Math.max(highest.height, testnet?.finalHeight ?? 0));
    chooseViewpoint();
    // The views bring most updates, but not while their node is slow or gone.
    const isOverdue = Date.now() - state.value.nowMs > STATUS_PACE.lively;
    if (viewpoint !== before || isOverdue || looks.some((own) => own.length === 1)) show();
  }

  function takeStatus(index: number, status: NodeStatus | undefined): void {
    const wasAnswering = answers[index];
    answers[index] = status !== undefined;
    const own = looks[index];
    if (status === undefined || own === undefined) return;
    if (status.chainId !== (own[0] ?? status).chainId) {
      // A new testnet runs at this address. Against the state of the old one, its nodes' data would look invalid.
      if (site.testnet !== undefined) return location.reload();
      // The node runs another chain now, and is not behind the old one.
      own.length = 0;
      highest = { height: 0, atMs: undefined };
      currentHeightAfter = createCurrentHeight();
    }
    hasMarkets ||= status.hasMarkets;
    hasMoney = status.hasMoney;
    // The node has restarted, so its counters were reset.
    if ((own.at(-1)?.uptimeMs ?? 0) > status.uptimeMs) own.length = 0;
    if (own.length === 0 || !wasAnswering) void reloadIfReplaced(site);
    own.push(status);
    while (own.length > 2 && status.uptimeMs - (own[0] ?? status).uptimeMs > LOOKS_MS) own.shift();
    // The age of the first height that the page sees is known only from the views.
    noteHeight(status.finalHeight, highest.height === 0 ? undefined : Date.now());
  }

  function chooseViewpoint(): void {
    const candidates = rowsOf().map(({ status, isCurrent }, index) => ({
      finalHeight: status?.finalHeight,
      isCurrent,
      isHealthy: testnet?.healthy.includes(index) ?? true,
    }));
    const node = chosen ?? bestNodeOf(candidates, viewpoint);
    if (node === viewpoint) return;
    viewpoint = node;
    window = createViewWindow(SPAN_MS);
  }

  async function askTestnet(): Promise<void> {
    const request = ++testnetRequests.sent;
    const status = await askTestnetStatus();
    // A poll must not undo what a later request has shown.
    if (request < testnetRequests.taken) return;
    testnetRequests.taken = request;
    testnet = status;
    if (testnet !== undefined) bands = bandsAfter(bands, testnet, Date.now());
    chooseViewpoint();
    show();
  }

  const state = createStore<FeedState>({
    nowMs: Date.now(),
    finalHeight: 0,
    lastFinalMs: undefined,
    views: [],
    weights: [],
    viewpoint,
    isChosen: false,
    nodes: [],
    testnet,
    isTestnetLost: false,
    hasMoney,
    bands,
    hasMarkets,
    verdict: { state: "unknown", word: "Connecting", sentence: "" },
    finality: { medianMs: undefined, slowMs: undefined },
  });
  repeat(askStatuses, STATUS_PACE);
  repeat(askViews, VIEWS_PACE);
  if (site.testnet === "live") repeat(askTestnet, STATUS_PACE);
  return {
    site,
    state,
    control,
    watch(node) {
      chosen = node;
      chooseViewpoint();
      show();
    },
  };
}

function rowOf(given: {
  readonly path: string;
  readonly index: number;
  readonly looks: readonly NodeStatus[];
  readonly isAnswering: boolean;
  readonly currentHeight: number;
}): NodeRow {
  const { path, index, looks, isAnswering, currentHeight } = given;
  const [first, last] = [looks[0], looks.at(-1)];
  const isKnown = isAnswering && first !== undefined && last !== undefined;
  const spanMs = isKnown ? last.uptimeMs - first.uptimeMs : 0;
  const validator = last?.validator;
  return {
    path,
    name: validator === undefined ? (path === "." ? "this node" : `v${index}`) : `v${validator}`,
    status: isKnown ? last : undefined,
    isCurrent: isKnown && last.finalHeight >= currentHeight,
    cpuShare: isKnown && spanMs > 0 ? (last.cpuMs - first.cpuMs) / spanMs : undefined,
  };
}

const spanOf = (looks: readonly NodeStatus[], status: NodeStatus): { readonly from: Durations | undefined; readonly to: Durations } => ({
  from: looks.length > 1 ? looks[0]?.finality : undefined,
  to: status.finality,
});

/** Repeats `work` without overlap while the page is open. `work` must not reject. */
function repeat(work: () => Promise<void>, pace: Pace): void {
  void work().finally(() => after(pace, () => repeat(work, pace)));
}
