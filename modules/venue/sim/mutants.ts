/** Planted bugs of the venue module, and of the markets' service that it and the clearings use. The named tests must find each. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const RULES = { class: "venue", rule: "X64", test: "modules/venue/test/venue.test.ts" } as const;
const HANDLERS = { ...RULES, file: "modules/venue/state/index.ts" } as const;
const WAITING = { ...RULES, file: "modules/venue/state/announcements.ts" } as const;
const SERVICE = { class: "venue", test: "modules/markets/test/service.test.ts" } as const;

export const MUTANTS: readonly Mutant[] = [
  {
    ...WAITING,
    name: "delay-counts-from-announcement",
    find: "block.timeMs + parameters.delayMs",
    replace: "found.dueMs - APPROVAL_WINDOW_MS + parameters.delayMs",
    what: "Keys that approve late let an operation run at once.",
  },
  {
    ...WAITING,
    name: "announcement-runs-again",
    find: "this.#table.delete({ announcement });\n    const code",
    replace: "const code",
    what: "An announcement stays after it has run.",
  },
  {
    ...WAITING,
    name: "expired-announcement-runs",
    rule: "X86",
    find: 'if (!found.isApproved) this.drop(announcement, "expired");\n      else if',
    replace: "if",
    what: "An announcement below the threshold runs after a week.",
  },
  {
    ...WAITING,
    name: "earlier-announcement-ends-halt",
    test: "modules/venue/test/stolen_keys.test.ts",
    find: "?? Number.POSITIVE_INFINITY",
    replace: "?? 0",
    what: "What was announced before a halt opens the market again.",
  },
  {
    ...HANDLERS,
    name: "old-keys-announcements-stay",
    find: 'announcements.dropAll("signersChanged");',
    replace: "",
    what: "What replaced keys have announced still runs.",
  },
  {
    ...HANDLERS,
    name: "guardian-skips-any-delay",
    find: 'if (market === undefined || market.state === "open") return "notReopening";',
    replace: "",
    what: "With the guardian, the keys change a rate at once.",
  },
  {
    ...HANDLERS,
    name: "guardian-reopens-alone",
    find: 'if (!found.isApproved) return "belowThreshold";',
    replace: "",
    what: "The guardian and one key reopen a market.",
  },
  {
    ...HANDLERS,
    name: "key-withdraws-approved",
    find: "found.isApproved || found.announcer !==",
    replace: "found.announcer !==",
    what: "One stolen key withdraws what the threshold has approved.",
  },
  {
    ...RULES,
    name: "one-key-acts-despite-delay",
    file: "modules/venue/state/signers.ts",
    find: "parameters.delayMs === 0 && ",
    replace: "",
    what: "With a threshold of 1, a key needs no announcement.",
  },
  {
    ...RULES,
    name: "venue-account-keeps-its-powers",
    file: "modules/markets/state/markets_state.ts",
    find: "if (governor !== undefined) return governor.ask((callbacks) => callbacks.isApproved(words, at));",
    replace: "if (governor?.ask((callbacks) => callbacks.isApproved(words, at))) return true;",
    what: "The markets' own venue account goes around the keys.",
  },
  {
    ...SERVICE,
    name: "contract-orders-end-in-list-order",
    rule: "X84",
    file: "modules/markets/state/order_lists.ts",
    find: "this.#orders.word(order, ORDER.base) === 0",
    replace: "false",
    what: "A restarted node ends contract orders in another order, so the clearing's tables differ.",
  },
  {
    ...SERVICE,
    name: "claimed-subaccount-closes",
    rule: "X85",
    file: "modules/markets/state/account_executor.ts",
    find: " || subaccounts.get(slot, SUBACCOUNT.claimedBy) !== 0",
    replace: "",
    what: "A subaccount with positions can be closed, and its slot goes to a stranger.",
  },
  {
    ...SERVICE,
    name: "dropped-plan-upgrades-markets",
    rule: "UP11",
    file: "ledger/upgrades/activation.ts",
    find: "    forgetEarly();\n",
    replace: "",
    what: "A plan that is dropped leaves the markets in version 2.",
  },
];
