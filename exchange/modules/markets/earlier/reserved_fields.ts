/** The operations that use fewer fields on earlier chains than in state/reserved_fields.ts. */

import { FIELD } from "../state/market_layout.ts";

const { subject, options, size, last } = FIELD;

/** Before X238, `cancel` has no `keptSize`. */
export const USAGES_WITHOUT_REDUCTIONS = { cancel: { hasSubaccount: true, words: [subject, size, last, last + 1] } };

/** X72: version 1 also lacks the quote number of `cancelAll`, the option of `cancelAfter`, and the auction fields of `marketSet`. */
export const USAGES_IN_VERSION_1 = {
  ...USAGES_WITHOUT_REDUCTIONS,
  cancelAll: { hasSubaccount: true, words: [subject, options], byte: options },
  cancelAfter: { hasSubaccount: true, words: [last, last + 1] },
  marketSet: { hasSubaccount: false, words: [subject, options], byte: options },
};
