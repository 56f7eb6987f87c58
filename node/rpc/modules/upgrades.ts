/** `GET /v1/modules` and `POST /v1/upgrades/check`: which modules run, and which are about to. */

import { declarationHashOf } from "../../../crypto/table_proof.ts";
import { toHex } from "../../../types/bytes.ts";
import { gasRoute } from "../../../types/fees/gas_route.ts";
import { Height } from "../../../types/ids.ts";
import type { ModuleApi } from "../../../types/modules/declaration.ts";
import { declarationToJson } from "../../../types/modules/declaration_json.ts";
import { PLAN_HINTS } from "../../../types/modules/result_codes.ts";
import { revision } from "../../../types/modules/revision.ts";
import { type PlannedModule, signedPlanCodec, type UpgradePlan } from "../../../types/modules/upgrade_plan.ts";
import { depositsRoute } from "../../../types/rpc/deposits.ts";
import { modulesRoute, planCheckRoute } from "../../../types/rpc/module_routes.ts";
import { installedVersionOf } from "../../modules/loader.ts";
import { bodyOf } from "../http/body.ts";
import { absent, badRequest, failureResponse } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import type { ModulesCore } from "./core.ts";
import { createTrials, createUnsignedTrials } from "./plan_trials.ts";

export const ROUTES_WITHOUT_LEDGER: readonly ServedRoute[] = [modulesRoute, planCheckRoute, depositsRoute, gasRoute].map((route) =>
  serve(route, () => failureResponse(absent("ledger", "this chain has no modules", 'only the application "ledger" runs them'))),
);

/** The routes are made again when a module is loaded, and the budgets of trials must outlast that. */
const TRIALS = new WeakMap<
  ModulesCore,
  { readonly trialOf: ReturnType<typeof createTrials>; readonly unsignedTrialOf: ReturnType<typeof createUnsignedTrials> }
>();

export function upgradeRoutes(core: ModulesCore): ServedRoute[] {
  const { chainId, ledger, droppedPlan } = core;
  const { trialOf, unsignedTrialOf } = TRIALS.get(core) ?? { trialOf: createTrials(core), unsignedTrialOf: createUnsignedTrials(core) };
  TRIALS.set(core, { trialOf, unsignedTrialOf });
  function describe() {
    const { modules: reader, height } = ledger;
    const { pending, last, nextSequence, signers } = reader.upgrades;
    const modules = reader.active.map(({ api, fromHeight, account, planned }) => ({
      ...installedVersionOf(api),
      fromHeight: Height.of(fromHeight),
      account,
      parameters: parametersOf(planned, api),
      declaration: declarationToJson(api),
    }));
    const plan = pending === undefined ? null : describePlan(pending, reader.known);
    const reason = last?.isApplied === false ? droppedPlan.reasonAt(last.plan.height) : undefined;
    const lastPlan = last === undefined ? null : { ...describePlan(last.plan, reader.known), isApplied: last.isApplied, reason };
    const configured = reader.configured.map(({ api, fromHeight }) => ({ ...installedVersionOf(api), fromHeight: Height.of(fromHeight) }));
    const installed = core.catalog?.installed() ?? reader.known.map(installedVersionOf);
    return { chainId, height, modules, configured, plan, lastPlan, nextSequence, signers, installed };
  }
  const list = serve(modulesRoute, () => {
    const { pending, last } = ledger.modules.upgrades;
    return core.catalog?.declareDue([...(pending?.modules ?? []), ...(last?.plan.modules ?? [])])?.then(describe) ?? describe();
  });
  const check = serve(planCheckRoute, async (_, context) => {
    const body = await bodyOf(context, signedPlanCodec.bytesMax);
    if (body instanceof Response) return body;
    const signed = signedPlanCodec.decode(body);
    if (!signed.ok) return failureResponse(badRequest(`the body is no signed plan (${signed.reason})`, "send the SignedPlan encoding"));
    await core.catalog?.declareDue(signed.value.plan.modules);
    const result = ledger.modules.checkPlan(signed.value);
    const reason = findDropReason(signed.value.plan, ledger);
    if (result === "ok")
      return reason === undefined ? { result, trial: await trialOf(signed.value.plan) } : { result: "planWouldBeDropped", advice: reason };
    if (result === "planQuorum") {
      const trial = reason === undefined ? await unsignedTrialOf(signed.value.plan) : { type: "dropped" as const, reason };
      return { result, advice: PLAN_HINTS[result], trial };
    }
    // The general advice on versions is wrong for a legacy module that an earlier plan activated.
    return { result, advice: (result === "planVersion" ? reason : undefined) ?? PLAN_HINTS[result] };
  });
  return [list, check];
}

/** UP6: acceptance cannot depend on a node's declarations, so the chain accepts a plan that it must drop at its height. This finds the reasons that
 *  show in the declarations, while the operators can still correct the plan. */
function findDropReason({ modules, height }: UpgradePlan, ledger: ModulesCore["ledger"]): string | undefined {
  const { known, active } = ledger.modules;
  const runs = ({ id, name }: ModuleApi): boolean => active.some(({ api }) => api.id === id) || ledger.service(name) !== undefined;
  for (const planned of modules) {
    const api = known.find((each) => each.id === planned.id && each.version === planned.version);
    if (api === undefined || declarationHashOf(api) !== planned.declaration) continue;
    const error = api.legacy !== undefined || api.id === revision.id ? ledger.modules.findPlacementError(planned, height) : undefined;
    if (error !== undefined) return `${error}.`;
    const needed = api.needs.find((each) => !runs(each) && !modules.some(({ id }) => id === each.id));
    if (needed !== undefined) return `"${api.name}" needs "${needed.name}", which is not active. Add it to the plan.`;
    const versionAfter = ({ id }: ModuleApi): number =>
      [...modules, ...active.map((each) => each.planned)].find((each) => each.id === id)?.version ?? 1;
    const old = api.needs.find((each) => versionAfter(each) < (each.legacy?.serviceVersion ?? 1));
    if (old !== undefined) return `"${api.name}" needs version ${old.legacy?.serviceVersion} of "${old.name}". Add it to the plan.`;
  }
  return undefined;
}

/** A plan with the names and parameters of its modules, as far as `known` has their declarations. */
export function describePlan({ name, sequence, height, modules }: UpgradePlan, known: readonly ModuleApi[]) {
  const described = modules.map(({ id, version, declaration, parameters }) => {
    const api = known.find((each) => each.id === id && declarationHashOf(each) === declaration);
    return {
      id,
      name: (api ?? known.find((each) => each.id === id))?.name ?? null,
      version,
      declarationHash: declaration,
      parameters: parametersOf({ parameters }, api),
      isInstalled: api !== undefined,
    };
  });
  return { name, sequence, height: Height.of(height), modules: described };
}

/** In hex where no declaration decodes them, as those of the markets. */
function parametersOf({ parameters }: Pick<PlannedModule, "parameters">, api: ModuleApi | undefined): unknown {
  const values = api?.parameters.bytes === parameters.length ? api.parameters.decode(parameters, 0) : undefined;
  return values === undefined ? toHex(parameters) : api?.parameters.schema.write(values);
}
