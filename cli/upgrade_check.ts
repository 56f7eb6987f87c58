/** What `sealstone upgrade` asks a node about a plan: the names of its chain, and the plan's trial (UP12). */

import { setTimeout as sleep } from "node:timers/promises";
import { fetchAssetCatalog } from "../client/catalog.ts";
import { createRouteCaller } from "../client/route_caller.ts";
import { answered, baseUrlOf, type NodeChoice, rpcOf } from "../command/sdk/node_option.ts";
import { LISTED_MODULES } from "../modules/list.ts";
import type { PlanNames } from "../node/config/plan_names.ts";
import { type SignedPlan, signedPlanCodec } from "../types/modules/upgrade_plan.ts";
import { type ModulesResponse, planCheckRoute } from "../types/rpc/module_routes.ts";

export interface Trial {
  readonly type: "applied" | "dropped" | "untried";
  readonly reason?: string | undefined;
}

export interface PlanCheck {
  readonly result: string;
  readonly advice?: string | undefined;
  /** Undefined if the chain would refuse the plan whoever signs it. */
  readonly trial?: Trial | undefined;
}

/** A node first loads the plan's modules, and then copies its state. */
const CHECK_DEADLINE_MS = 60_000;
const BUSY_WAIT_MS_MAX = 15_000;

/** Waits a while for a node that is busy with other plans. Throws CommandFailure. */
export async function checkPlan(signed: SignedPlan, choice: NodeChoice): Promise<PlanCheck> {
  const call = createRouteCaller({ baseUrl: baseUrlOf(choice.node), deadlineMs: CHECK_DEADLINE_MS });
  const body = { contentType: "application/octet-stream", bytes: signedPlanCodec.encode(signed) };
  for (let waitedMs = 0; ;) {
    const check = answered(await call(planCheckRoute, {}, { body }), choice);
    const waitMs = Math.max(100, check.trial?.retryAfterMs ?? Number.POSITIVE_INFINITY);
    waitedMs += waitMs;
    if (waitedMs > BUSY_WAIT_MS_MAX) return check;
    await sleep(waitMs);
  }
}

/** Why a quorum's signatures would not get the plan activated on the present state. */
export function findObstacle({ result, advice, trial }: PlanCheck): string | undefined {
  if (trial?.type === "dropped") return `planWouldBeDropped: ${trial.reason}`;
  return result === "ok" || result === "planQuorum" ? undefined : `${result}: ${advice}`;
}

/** Throws CommandFailure. */
export async function fetchPlanNames(choice: NodeChoice, list: Pick<ModulesResponse, "modules" | "configured">): Promise<PlanNames> {
  const modules = [...list.modules, ...list.configured];
  const { feeAsset, assets } = answered(await fetchAssetCatalog(rpcOf(choice).call), choice);
  const active = LISTED_MODULES.filter(({ api }) => modules.some(({ id, name }) => id === api.id && name === api.name));
  const parts = await Promise.all(active.map(({ commands }) => commands?.()));
  const fetchMarkets = parts.find((part) => part?.commands.planMarkets !== undefined)?.commands.planMarkets;
  const fetchFeeds = parts.find((part) => part?.commands.planFeeds !== undefined)?.commands.planFeeds;
  return {
    feeAsset,
    assets: assets.flatMap(({ asset, symbol, decimals, isNamed }) => (isNamed ? { asset, symbol, decimals } : [])),
    markets: (await fetchMarkets?.(choice)) ?? [],
    feeds: fetchFeeds === undefined ? [] : await fetchFeeds(choice),
  };
}
