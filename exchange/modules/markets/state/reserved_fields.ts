/** X19: the fields that each kind of operation uses. Any other bit must be zero, so that a later version can give it a meaning. */

import { MARKET_OPERATION_KINDS as KINDS } from "../../../../types/markets/market_operation.ts";
import { hasOrderOptions } from "../../../../types/markets/versions.ts";
import { USAGES_IN_VERSION_1, USAGES_WITHOUT_REDUCTIONS } from "../earlier/reserved_fields.ts";
import { FIELD } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

/** The words that a kind uses. Of the word `byte`, it uses only the first byte. */
interface Usage {
  readonly hasSubaccount: boolean;
  readonly words: readonly number[];
  readonly byte?: number;
}

const { subject, options, price, size, tillMs, ask, askSize, rights, last, account, words: WORDS } = FIELD;
const ownerWords = Array.from({ length: 8 }, (_, word) => account + word);
const long = (word: number): readonly number[] => [word, word + 1];
const FUNDS: Usage = { hasSubaccount: true, words: [subject, ...long(last)] };

const USAGES: Readonly<Record<keyof typeof KINDS, Usage>> = {
  subaccountOpen: { hasSubaccount: true, words: [] },
  subaccountClose: { hasSubaccount: true, words: [] },
  deposit: FUNDS,
  withdraw: FUNDS,
  agentSet: { hasSubaccount: true, words: [subject, ...ownerWords, rights, ...long(last)], byte: rights },
  agentServe: { hasSubaccount: true, words: ownerWords },
  place: { hasSubaccount: true, words: [subject, options, price, size, ...long(tillMs), ...long(last)], byte: options },
  cancel: { hasSubaccount: true, words: [subject, FIELD.keptSize, size, ...long(last)] },
  cancelAll: { hasSubaccount: true, words: [subject, options, ...long(last)], byte: options },
  cancelAfter: { hasSubaccount: true, words: [options, ...long(last)], byte: options },
  quote: {
    hasSubaccount: true,
    words: [subject, options, price, size, ...long(tillMs), ask, askSize, ...long(last)],
    byte: options,
  },
  assetAdmit: { hasSubaccount: false, words: [subject, options, ...long(last)], byte: options },
  marketSet: { hasSubaccount: false, words: [subject, options, FIELD.batchMs, ...long(FIELD.auctionAtMs)], byte: options },
  marketOpen: { hasSubaccount: false, words: [subject, FIELD.base, FIELD.quote, ...long(FIELD.lot), ...long(FIELD.tickValue)] },
};

/** By kind and word: bits that must be zero. */
function reservedBits(usages: typeof USAGES): Uint32Array {
  const reserved = new Uint32Array((KINDS.marketOpen + 1) * WORDS).fill(0xffff_ffff);
  for (const [name, { hasSubaccount, words, byte }] of Object.entries(usages)) {
    const from = KINDS[name as keyof typeof KINDS] * WORDS;
    for (const word of words) reserved[from + word] = word === byte ? 0xffff_ff00 : 0;
    reserved[from] = hasSubaccount ? 0 : 0xffff_0000;
  }
  return reserved;
}

const RESERVED = reservedBits(USAGES);
const RESERVED_WITHOUT_REDUCTIONS = reservedBits({ ...USAGES, ...USAGES_WITHOUT_REDUCTIONS });
const RESERVED_IN_VERSION_1 = reservedBits({ ...USAGES, ...USAGES_IN_VERSION_1 });

export function hasReservedBits(words: Uint32Array, at: number, kind: number, state: MarketsState): boolean {
  const reserved = !hasOrderOptions(state.version)
    ? RESERVED_IN_VERSION_1
    : kind === KINDS.cancel && !state.hasReductions
      ? RESERVED_WITHOUT_REDUCTIONS
      : RESERVED;
  let bits = 0;
  for (let word = 0; word < WORDS; word++) bits |= (words[at + word] as number) & (reserved[kind * WORDS + word] as number);
  return bits !== 0;
}
