/** What `sealstone guard` prints for people. */

import { printable } from "../../../../command/sdk/client.ts";
import type { GuardStatus, GuardsOverview, PauseView, ProtectionView, TermsView } from "../client/views.ts";

const CAUSES: Readonly<Record<PauseView["why"], string>> = {
  loss: "for",
  owner: "by its owner",
  monitor: "by its monitor",
  secondKey: "by the second key",
};

export const timeText = (timeMs: number): string => new Date(timeMs).toISOString().replace(/\.\d+Z$/, "Z");

/** The reason is a stranger's text. */
const pauseText = ({ why, reason, tillMs }: PauseView): string =>
  `paused until ${timeText(tillMs)} ${CAUSES[why]}${reason === "" ? "" : `${why === "loss" ? "" : ":"} ${printable(reason)}`}`;

export function describeStatus({ subaccount, pause, lossUnits, orderUnits, monitor, sealedTillMs, counts }: GuardStatus): string {
  const lines = [
    `loss limit: ${lossUnits ?? "the default"}; order limit: ${orderUnits ?? "none"}; monitor: ${monitor ?? "none"}`,
    ...counts.flatMap(({ loss, limit, washTillMs, frontRuns }) => [
      `lost ${loss} of ${limit}`,
      ...(washTillMs === undefined ? [] : [`fills with one counterparty earn no rebate until ${timeText(washTillMs)}`]),
      ...(frontRuns === 0 ? [] : [`front-runs today: ${frontRuns}`]),
    ]),
    ...(sealedTillMs === undefined ? [] : [`takers must be sealed until ${timeText(sealedTillMs)}`]),
  ];
  return [`subaccount ${subaccount}: ${pause === undefined ? "not paused" : pauseText(pause)}`, ...lines].join("\n  ");
}

const termsLines = ({ secondKey, safeAccount, daily }: TermsView): readonly string[] => [
  `  second key ${secondKey}`,
  `  safe account ${safeAccount}`,
  ...daily.map(({ limit, left }) => `  ${limit} a day, of which ${left} are left`),
];

export function describeProtection({ terms, change }: ProtectionView): string {
  if (terms === undefined) return "withdrawals: no limit and no second key";
  const lines = ["withdrawals: limited", ...termsLines(terms)];
  if (change !== undefined) {
    const what = change.terms === undefined ? "the protection ends" : "other terms begin";
    lines.push(
      `${what} at ${timeText(change.atMs)}; stop that with: sealstone guard strike`,
      ...(change.terms ? termsLines(change.terms) : []),
    );
  }
  return lines.join("\n");
}

export function describeOverview({ pauses, paused, resumed, washPairs, frontRuns }: GuardsOverview): string {
  const totals = `so far: ${paused} pauses, ${resumed} resumed, ${washPairs} wash-trading pairs, ${frontRuns} front-runs`;
  const lines = pauses.map((each) => `${each.owner} subaccount ${each.subaccount}: ${pauseText(each)}`);
  return [...(lines.length === 0 ? ["nobody is paused"] : lines), totals].join("\n");
}
