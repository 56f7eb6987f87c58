/** The stages of a deposit and of a withdrawal, each with its expected time. */

import { Icon } from "../../../../../client/dashboard/look/icon.tsx";
import type { CustodyTerms } from "../../../../client/venue_site.ts";
import { chainNameOf } from "../../client/wallet_chains.ts";
import type { EvmTimes } from "./evm_side.ts";

type Stage = readonly [name: string, time: string];

export const aboutText = (ms: number): string => {
  if (ms < 15_000) return "seconds";
  if (ms < 90_000) return "about a minute";
  return ms < 7_200_000 ? `about ${Math.round(ms / 60_000)} min` : `about ${Math.round(ms / 3_600_000)} h`;
};

export const depositStages = (terms: CustodyTerms, { finalityMs }: EvmTimes): readonly Stage[] => [
  [`Included in a block of ${chainNameOf(terms)}`, "under a minute"],
  [`Final on ${chainNameOf(terms)}`, aboutText(finalityMs)],
  ["Credited to your account", "seconds"],
];

export const withdrawalStages = (terms: CustodyTerms, { payDelayMs }: EvmTimes): readonly Stage[] => [
  ["Signed by the venue's witnesses", "seconds"],
  ["Safety delay in the contract", aboutText(payDelayMs)],
  [`Paid on ${chainNameOf(terms)}`, "under a minute"],
];

interface StagesProps {
  readonly stages: readonly Stage[];
  /** The index of the stage that is under way. Left out before the transfer begins. */
  readonly at?: number;
  /** Replaces that stage's expected time. */
  readonly time?: string | undefined;
}

export function Stages({ stages, at = -1, time }: StagesProps) {
  return (
    <ol class="stages">
      {stages.map(([name, expected], index) => (
        <li key={name} class={index < at ? "done" : undefined} aria-current={index === at ? "step" : undefined}>
          <span class="mark">{index < at ? <Icon name="proven" /> : index + 1}</span>
          <span>{name}</span>
          <small>{index < at ? "done" : index === at ? (time ?? expected) : expected}</small>
        </li>
      ))}
    </ol>
  );
}
