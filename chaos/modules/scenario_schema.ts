/** The key `modules` of a scenario file. */

import * as z from "zod";
import { LATEST_REVISION } from "../../types/revisions.ts";
import { flag, integer, listOf, oneOf, renamed, strict, text, validatorIndex } from "../scenario/fields.ts";
import { type ModulesPlan, PLAN_DEFECTS } from "../scenario/manifest.ts";
import { duration } from "../scenario/quantities.ts";
import { COUNTEREXAMPLE_LIMITS } from "./counterexample.ts";

const PHASE_MS_MAX = 3_600_000;
const LIST_MAX = 32;
const PRICE_RATIO_MAX = 50;

const named = { name: text(64), version: integer(1, 65_535).exactOptional() };
const choices = listOf(strict({ ...named, parameters: z.record(z.string(), z.json()).exactOptional() }), {
  what: "modules",
  max: LIST_MAX,
});

const DEFECTS = [
  "What is wrong with the plan. noQuorum: one validator too few signs. otherChain: it is signed for another chain.",
  "forged: one signature is by another key. replayed: it is the last accepted plan again. tooLate: its height is final already.",
  "notAlone: its transaction also has a transfer. wrongVersion: it is sent as it stands, and may be refused.",
  "badParameters: it is accepted, and dropped at its height.",
].join(" ");

const upgrade = renamed(
  {
    at: duration(PHASE_MS_MAX).default(0),
    heightsAhead: integer(1, 1_000_000).default(12).describe("The plan takes effect this many heights after its submission."),
    modules: choices,
    defect: oneOf(PLAN_DEFECTS).exactOptional().describe(DEFECTS),
    isAwaited: flag.default(true).describe("False: the next plan does not wait for this one's height, and replaces it."),
  },
  { at: "atMs" },
).transform(({ at, ...step }) => ({ atMs: at, ...step }));

const ACCOUNT_ERROR = "must be 64 hex digits";
const account = z.string({ error: ACCOUNT_ERROR }).regex(/^[0-9a-f]{64}$/, { error: ACCOUNT_ERROR });
const operation = strict({ sender: account, operation: text(64), input: z.record(z.string(), z.json()).default({}) });
const block = strict({
  timeMs: integer(0, Number.MAX_SAFE_INTEGER),
  operations: listOf(operation, { what: "operations", max: COUNTEREXAMPLE_LIMITS.operations }).default([]),
});
const counterexample = strict({
  ...named,
  revision: integer(0, LATEST_REVISION).exactOptional().describe("Of the chain on which they run. Left out: 0."),
  parameters: z.record(z.string(), z.json()).exactOptional().describe("Of the application."),
  accounts: listOf(account, { what: "accounts", max: COUNTEREXAMPLE_LIMITS.operations })
    .default([])
    .describe("They are funded at genesis, and any other sender just before its first operation."),
  blocks: listOf(block, { what: "blocks", max: COUNTEREXAMPLE_LIMITS.blocks }).describe("From height 1 on."),
});

export const modulesSchema: z.ZodType<ModulesPlan> = strict({
  perSecond: integer(0, 100_000).default(20),
  genesis: choices.default([]).describe("The modules that are active from genesis. Parameters that are left out are drawn from the seed."),
  upgrades: listOf(upgrade, { what: "upgrade plans", max: LIST_MAX }).default([]),
  lacking: listOf(strict({ validator: validatorIndex, ...named }), { what: "validators that lack a module", max: LIST_MAX }).default([]),
  prices: listOf(z.number({ error: "must be a number" }).positive({ error: "must be above 0" }), {
    what: "prices",
    min: 1,
    max: PHASE_MS_MAX / 1_000,
  })
    .refine((prices) => Math.max(...prices) <= PRICE_RATIO_MAX * Math.min(...prices), {
      error: `must lie within a factor of ${PRICE_RATIO_MAX}`,
    })
    .exactOptional()
    .describe("With the module margin: the price in each second of trading. Only the ratios matter, and the last price stays."),
  hedgers: integer(0, 16)
    .exactOptional()
    .describe("With the module lending: clients that hold two perpetuals, or a perpetual against collateral, in one account."),
  segregateAtMs: duration(PHASE_MS_MAX)
    .exactOptional()
    .describe("With the module margin: when the venue announces segregated margin, or 0 from genesis. Its second perpetual is isolated."),
  counterexample: counterexample
    .exactOptional()
    .describe("Operations of an application, as --shrink writes them. They run on a chain of their own, before the cluster starts."),
  isCombined: flag
    .exactOptional()
    .describe("For many modules at once: their clients share the chain and send rare operations too, and restored ledgers follow it."),
});
