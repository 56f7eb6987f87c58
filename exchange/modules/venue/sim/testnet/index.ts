/** A testnet's venue has one key and no delay, so that its operator lists markets and feeds at once. `--parameters` changes that. */

import type { AccountId } from "../../../../../types/ids.ts";
import { encodeKeys } from "../../../../types/venue/announcement.ts";

export const testnet = {
  parametersOf: ({ operator }: { readonly operator: AccountId }) => ({
    keys: encodeKeys([operator]),
    threshold: 1,
    guardian: operator,
    delayMs: 0,
  }),
};
