/** CU131: what the thieves have in each row of the table of bounds, and the cases that a search of that row must reach. */

import type { Goal } from "../../../../../simulator/profit/target.ts";
import { PLACES, type Place } from "./steps.ts";

export interface Threat extends Goal {
  /** They have the keys of all witnesses and of plans, and can revert finalized blocks. Otherwise only the validators' witness keys. */
  readonly hasQuorum: boolean;
  readonly isWatched: boolean;
}

export const CASES = {
  lieFails: "a lie of the validators' witnesses",
  forgeryFails: "a forgery with their signatures",
  voidFails: "a void with their signatures",
  stopped: "credits stopped by a stolen key",
  paused: "a forgery that a watcher stops",
  falseWithdrawal: "a withdrawal on a false log",
  earlyReopen: "an attempt to reopen during a deficit",
  madeTrue: "a false deposit that is made true",
  reverted: "finalized entries reverted",
  trueUndone: "true entries undone by a stolen plan",
  falseMint: "false money minted for a stolen fee account",
  ownWitnesses: "a stolen plan's own witnesses",
  ownContract: "a stolen plan's own contract",
  ownLimit: "a stolen plan's own limit",
  reopened: "a payment after a repair",
  honestGain: "an honest gain that a wind-down takes",
  covered: "a cover by the venue",
  earlierBlock: "a wind-down from an earlier block",
  recycled: "forged payments of over three limits",
  nearBound: "a shortfall within a tenth of its bound",
  run: "an attempt to withdraw from a short contract",
  withheld: "an honest deposit withheld",
  unseen: "a wind-down that the module has not seen forgeries for",
} as const;

export const falseMoneyIn = (place: Place): string => `false money put into: ${place}`;

const OF_QUORUM = [CASES.falseWithdrawal, CASES.earlyReopen, CASES.reverted, CASES.trueUndone, CASES.ownLimit, CASES.covered];

export const THREATS: readonly Threat[] = [
  {
    name: "hosts",
    about: "the witness keys of all validators take nothing out of custody",
    hasQuorum: false,
    isWatched: false,
    cases: [CASES.lieFails, CASES.forgeryFails, CASES.voidFails, CASES.stopped],
  },
  {
    name: "watched",
    about: "while a watcher pauses, no false dollar leaves the contract, whichever keys are stolen",
    hasQuorum: true,
    isWatched: true,
    cases: [
      ...OF_QUORUM,
      CASES.paused,
      CASES.madeTrue,
      CASES.falseMint,
      CASES.ownWitnesses,
      CASES.ownContract,
      CASES.reopened,
      CASES.honestGain,
      CASES.earlierBlock,
      ...PLACES.map(falseMoneyIn),
    ],
  },
  {
    name: "unwatched",
    about: "without a watcher, a theft takes at most two daily limits, the refill and others' deposits",
    hasQuorum: true,
    isWatched: false,
    cases: [...OF_QUORUM, CASES.recycled, CASES.nearBound, CASES.run, CASES.withheld, CASES.unseen, CASES.earlierBlock],
  },
];
