/** What an open trading page asks of its node. A test compares the topics with those that the real site follows. */

import { AUDIT_MS, changesTopicOf, HEAD_TOPIC } from "../../../../types/feed/messages.ts";

export interface Screen {
  readonly market: number;
  /** Of the contract's price feed. */
  readonly symbol: string;
  /** The traded assets. A customer has a balance in the first. */
  readonly assets: readonly number[];
}

export interface Customer {
  readonly owner: string;
  readonly agents: readonly string[];
}

export type Poll = readonly [path: string, everyMs: number];

export const bookOf = ({ market }: Screen): string => `/v1/markets/${market}/book?depth=100`;
const queryOf = (name: string, { owner }: Customer): string => `/v1/modules/margin/queries/${name}?owner=${owner}&subaccount=1`;

const publicReads = (screen: Screen): readonly Poll[] => [
  [bookOf(screen), 500],
  [`/v1/markets/${screen.market}/candles?span=15m&count=10`, 1_000],
  ["/v1/modules/margin/queries/contracts", 1_000],
  [`/v1/modules/oracles/queries/feed?symbol=${encodeURIComponent(screen.symbol)}`, 1_000],
  ["/v1/tickers", 2_000],
  ["/v1/markets", 5_000],
];

const ownReads = ({ assets }: Screen, customer: Customer): readonly Poll[] => [
  [queryOf("health", customer), 1_000],
  [queryOf("withdrawals", customer), 5_000],
  [queryOf("feeTiers", customer), 30_000],
  ...[0, 1].map((number): Poll => [`/v1/accounts/${customer.owner}/subaccounts/${number}`, 1_000]),
  ...assets.map((asset): Poll => [`/v1/accounts/${customer.owner}?asset=${asset}`, 1_000]),
];

/** Of one position and one balance. */
export const proofsOf = ({ market, assets }: Screen, { owner }: Customer): readonly string[] => [
  `/v1/modules/margin/tables/positions/proof?owner=${owner}&subaccount=1&market=${market}&fast=1`,
  `/v1/accounts/${owner}?asset=${assets[0]}&fast=1`,
];

export const agentChecksOf = ({ assets }: Screen, { agents }: Customer): readonly string[] =>
  agents.flatMap((agent) => [`/v1/accounts/${agent}?asset=${assets[0]}&fast=1`, `/v1/accounts/${agent}/agent`]);

export const publicTopicsOf = (screen: Screen): readonly string[] => [HEAD_TOPIC, ...publicReads(screen).map(([path]) => path)];

export function ownTopicsOf(screen: Screen, customer: Customer): readonly string[] {
  const { owner, agents } = customer;
  return [
    ...ownReads(screen, customer).map(([path]) => path),
    ...[owner, ...agents].map(changesTopicOf),
    `/v1/margin/accounts/${owner}/1/fills?count=50`,
    `/v1/margin/accounts/${owner}/1/triggers?count=20`,
    `/v1/accounts/${owner}/trades?subaccount=0&count=50`,
    ...["called", "liquidating", "positionClosed"].map((name) => `/v1/modules/margin/events/${name}?where.owner=${owner}&count=10`),
    ...["credited", "paid", "refunded"].map((name) => `/v1/modules/custody/events/${name}?where.account=${owner}&count=10`),
  ];
}

/** All that an idle page with a feed still requests. */
export const auditsOf = (screen: Screen, customer: Customer): readonly Poll[] => proofsOf(screen, customer).map((path) => [path, AUDIT_MS]);

/** The requests of a site that was written before nodes had a feed, without its proof of the newest block in every 20 s. */
export function earlierPollsOf(screen: Screen, customer: Customer | undefined): readonly Poll[] {
  const ofVisitor: readonly Poll[] = [...publicReads(screen), ["/v1/status", 2_000], ["/v1/assets", 5_000]];
  if (customer === undefined) return ofVisitor;
  const proofs = proofsOf(screen, customer).map((path): Poll => [path, 2_000]);
  return [...ofVisitor, ...ownReads(screen, customer), ...proofs, ...agentChecksOf(screen, customer).map((path): Poll => [path, 15_000])];
}
