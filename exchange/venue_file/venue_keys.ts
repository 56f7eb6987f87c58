/** X64: the parameters of the venue module as people write them, in a genesis template and in an upgrade plan. */

import * as z from "zod";
import { hex, integer, strict } from "../../node/config/genesis_file.ts";
import type { AccountId } from "../../types/ids.ts";
import { areSigners, encodeKeys } from "../types/venue/announcement.ts";
import { VENUE_DELAY_MS_DEFAULT, VENUE_KEYS_MAX, venue } from "../types/venue/venue.ts";

export const venueKeysSchema = strict({
  keys: z
    .array(hex(32), { error: "must be a list of accounts" })
    .min(1)
    .max(VENUE_KEYS_MAX)
    .describe("The accounts that announce and approve the venue's operations."),
  threshold: integer(1, VENUE_KEYS_MAX).describe("How many of the keys must approve an operation."),
  guardian: hex(32).describe("The account that can at once halt a market, lower a cap, freeze profit, or strike out an announcement."),
  delayMs: integer(0, 2 ** 32 - 1)
    .default(VENUE_DELAY_MS_DEFAULT)
    .describe("How long an approved operation waits; 48 hours by default."),
})
  .transform(({ keys, guardian, ...numbers }) => ({ ...numbers, keys: encodeKeys(keys as AccountId[]), guardian: guardian as AccountId }))
  .refine(areSigners, { error: venue.errors.badSigners.advice });
