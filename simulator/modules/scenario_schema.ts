/** The key `modules` of a scenario file. */

import * as z from "zod";
import { flag, integer, listOf, oneOf, renamed, strict, text, validatorIndex } from "../scenario/fields.ts";
import { type ModulesPlan, PLAN_DEFECTS } from "../scenario/manifest.ts";
import { duration } from "../scenario/quantities.ts";

const PHASE_MS_MAX = 3_600_000;
const LIST_MAX = 32;

const named = { name: text(64), version: integer(1, 65_535).exactOptional() };
const choices = listOf(strict({ ...named, parameters: z.record(z.string(), z.json()).exactOptional() }), {
  what: "modules",
  max: LIST_MAX,
});

const upgrade = renamed(
  {
    at: duration(PHASE_MS_MAX).default(0),
    heightsAhead: integer(1, 1_000_000).default(12),
    modules: choices,
    defect: oneOf(PLAN_DEFECTS).exactOptional(),
    isAwaited: flag.default(true),
  },
  { at: "atMs" },
).transform(({ at, ...step }) => ({ atMs: at, ...step }));

export const modulesSchema: z.ZodType<ModulesPlan> = strict({
  perSecond: integer(0, 100_000).default(20),
  genesis: choices.default([]),
  upgrades: listOf(upgrade, { what: "upgrade plans", max: LIST_MAX }).default([]),
  lacking: listOf(strict({ validator: validatorIndex, ...named }), { what: "validators that lack a module", max: LIST_MAX }).default([]),
});
