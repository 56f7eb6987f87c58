/** Formats a scenario on one line, as `key=value` pairs in the order of the manifest. It is for people who compare runs, and is not
 *  parsed. */

import { unreachable } from "../../types/assert.ts";
import { links } from "../faults/fields.ts";
import { faultOf, type NamedAction, valuesOf } from "../faults/index.ts";
import { compactLink } from "../faults/texts.ts";
import { clustersOf } from "./clusters.ts";
import type {
  BuilderPlan,
  ByzantineRole,
  Fault,
  MembersPlan,
  ModuleChoice,
  ModulesPlan,
  Scenario,
  SealingPlan,
  Topology,
  Trigger,
} from "./manifest.ts";
import type { SignersPlan } from "./signer_plan.ts";
import { namedActionOf } from "./targets.ts";

/** No spaces inside a value, except in the name, which is quoted. */
export function describeScenario(scenario: Scenario): string {
  const { protocol, workload, phases, weights } = scenario;
  const { burst, squatter } = workload;
  const mix = Object.entries(workload.mix).filter(([, share]) => share > 0);
  const pairs: readonly (readonly [string, string | number])[] = [
    ["name", JSON.stringify(scenario.name)],
    ["seed", scenario.seed],
    ["expect", scenario.expect],
    ["n", weights.length],
    ["weights", weights.join(",")],
    ["topology", topologyText(scenario.topology)],
    ["deltaMs", `${protocol.deltaMsMin}-${protocol.deltaMsMax}`],
    ["heartbeatMs", protocol.heartbeatMs],
    ["proposeDelayMs", protocol.proposeDelayMs],
    ["resendMs", protocol.resendMs],
    ["blockTransactionsMax", protocol.blockTransactionsMax],
    ["poolTransactionsMax", protocol.poolTransactionsMax],
    ["snapshotBlocks", protocol.snapshotBlocks],
    ["syncMs", protocol.syncMs.join("-")],
    ...(protocol.ledgerMs === undefined ? [] : [["ledgerMs", protocol.ledgerMs.join("-")] as const]),
    ...(protocol.barrierMs === undefined ? [] : [["barrierMs", protocol.barrierMs] as const]),
    ...(protocol.answerBytesMax === undefined ? [] : [["answerBytesMax", protocol.answerBytesMax] as const]),
    ...(protocol.newRulesFromHeight === undefined ? [] : [["newRulesFromHeight", protocol.newRulesFromHeight] as const]),
    ...(protocol.commonHeightsApart === undefined ? [] : [["commonHeightsApart", protocol.commonHeightsApart] as const]),
    ...(protocol.joiningLead === undefined ? [] : [["joiningLead", protocol.joiningLead] as const]),
    ...(protocol.prunes === true ? [["prunes", "true"] as const] : []),
    ...(scenario.expectStateSync === undefined ? [] : [["expectStateSync", `[${scenario.expectStateSync.join(",")}]`] as const]),
    ...(scenario.expectSpeed === undefined ? [] : [["expectSpeed", `${scenario.expectSpeed.fromMs}ms`] as const]),
    ...(protocol.checkpointDepth === undefined ? [] : [["checkpointDepth", protocol.checkpointDepth] as const]),
    ...(protocol.proofDelayMs === undefined ? [] : [["proofDelayMs", protocol.proofDelayMs] as const]),
    ...(protocol.sharedChecks === undefined ? [] : [["sharedChecks", protocol.sharedChecks] as const]),
    ...(protocol.samplesPerSecond === undefined ? [] : [["samplesPerSecond", protocol.samplesPerSecond] as const]),
    ["application", scenario.application],
    ...(scenario.finality === undefined ? [] : [["finality", scenario.finality] as const]),
    ...(scenario.revision === undefined ? [] : [["revision", `${scenario.revision} at genesis`] as const]),
    ...(scenario.sealing === undefined ? [] : [["sealing", sealingText(scenario.sealing)] as const]),
    ...(scenario.builders === undefined ? [] : [["builders", `[${scenario.builders.map(builderText).join(";")}]`] as const]),
    ...(scenario.markets === undefined ? [] : [["markets", marketsText(scenario.markets)] as const]),
    ...(scenario.members === undefined ? [] : [["members", membersText(scenario.members)] as const]),
    ...(scenario.modules === undefined ? [] : [["modules", modulesText(scenario.modules)] as const]),
    ...(scenario.signers === undefined ? [] : [["signers", signersText(scenario.signers)] as const]),
    ["clients", workload.clients],
    ["perSecond", workload.perSecond],
    ...(burst === undefined ? [] : [["burst", `${burst.perSecond}@${burst.atMs}ms+${burst.forMs}ms`] as const]),
    ...(squatter === undefined ? [] : [["squatter", `${squatter.accounts}@${squatter.perSecond}`] as const]),
    ...(workload.admissionControl === true ? [["admissionControl", "on"] as const] : []),
    ["mix", mix.map(([kind, share]) => `${kind}:${share}`).join(",") || "none"],
    ["faults", `[${scenario.faults.map(faultText).join(";")}]`],
    ["byzantine", `[${scenario.byzantine.map(byzantineText).join(";")}]`],
    ["faultsMs", phases.faultsMs],
    ["coreHeights", phases.coreHeights],
    ["viewsMax", phases.viewsMax],
    ["settleMsMax", phases.settleMsMax],
    ["ties", scenario.ties],
  ];
  const own = pairs.map(([key, value]) => `${key}=${value}`).join(" ");
  if (scenario.clusters === undefined) return own;
  const bridge = scenario.bridge === undefined ? "" : ` bridge=${JSON.stringify(scenario.bridge).replaceAll('"', "")}`;
  const others = clustersOf(scenario).slice(1);
  return [own + bridge, ...others.map((each) => `cluster=${each.cluster} ${describeScenario(each)}`)].join(" | ");
}

/** One fault, as `crash(2,lost)@save(2,vote,after,#3)+500ms`. */
export function faultText(fault: Fault): string {
  const { when, forMs, repeat, isPermanent } = fault;
  const length = isPermanent ? "+forever" : forMs === undefined ? "" : `+${forMs}ms`;
  const repeats = repeat === undefined ? "" : `/${repeat.everyMs}ms${repeat.times === undefined ? "" : `x${repeat.times}`}`;
  return `${actionText(namedActionOf(fault))}@${triggerText(when)}${length}${repeats}`;
}

function sealingText({ mix, largeBursts = [], ...rest }: SealingPlan): string {
  const shares = Object.entries(mix).filter(([, share]) => share > 0);
  const bursts = largeBursts.map(({ atMs, count }) => ["largeBurst", `${count}@${atMs}ms`]);
  return [...Object.entries(rest), ...shares, ...bursts].map(([key, value]) => `${key}:${value}`).join(",");
}

function membersText({ seats, fromHeight = 0, parameters, changes, silent }: MembersPlan): string {
  const { epochMsMin, answerMs, absentMs, epochRules2FromHeight } = parameters;
  const figures = Object.entries({ seats, fromHeight, epochMsMin, answerMs, absentMs }).map(([key, value]) => `${key}:${value}`);
  if (epochRules2FromHeight !== 1) figures.push(`epochRules2FromHeight:${epochRules2FromHeight ?? "none"}`);
  if (silent !== undefined) figures.push(`silent:${silent.join("+")}`);
  const asked = changes.map((change) => `${change.type}(${change.validator}${"to" in change ? `>${change.to}` : ""})@${change.atMs}ms`);
  return `${figures.join(",")},[${asked.join(";")}]`;
}

function modulesText({ perSecond, genesis, upgrades, lacking, isCombined }: ModulesPlan): string {
  const names = (choices: readonly ModuleChoice[]): string =>
    choices.map(({ name, version }) => `${name}${version === undefined ? "" : `/${version}`}`).join("+");
  const plans = upgrades.map(({ modules, defect = "plan", atMs }) => `${defect}(${names(modules)})@${atMs}ms`);
  const absent = lacking.map((each) => `lacking(${each.validator},${names([each])})`);
  return `${perSecond}/s,[${[`genesis(${names(genesis)})`, ...plans, ...absent, ...(isCombined === true ? ["combined"] : [])].join(";")}]`;
}

function builderText({ strategy, bond, bundlesPerSecond, buildMs, chance, file, fails }: BuilderPlan): string {
  return `${fails === true ? "fails" : (file ?? strategy)}:${chance},bond:${bond},bundles:${bundlesPerSecond}/s,build:${buildMs.join("-")}ms`;
}

function topologyText(topology: Topology): string {
  if (topology.type === "uniform") return `uniform:${topology.delayMs.join("-")}ms`;
  const { regions, matrix, jitter, connectRoundTrips } = topology;
  const connect = connectRoundTrips === undefined ? "" : `:connect${connectRoundTrips}x${Math.max(...matrix.roundTripMs.flat())}ms`;
  return `regions:${regions.join(",")}:matrix${matrix.regions.length}:jitter${jitter}${connect}`;
}

function triggerText(when: Trigger): string {
  switch (when.on) {
    case "time":
      return `${when.atMs}ms`;
    case "height":
      return `height(${when.height}${byText(when.validator)})`;
    case "view":
      return `view(${when.view}${byText(when.validator)})`;
    case "closing":
      return `closing(#${when.nth})`;
    case "leader":
      return `leader(${when.validator},#${when.nth})`;
    case "save":
      return `save(${when.validator},${when.content},${when.edge},#${when.nth})`;
    default:
      return unreachable(when);
  }
}

function actionText(action: NamedAction): string {
  const fault = faultOf(action);
  if (fault.compact !== undefined) return fault.compact(action);
  const values = valuesOf(fault, action) ?? {};
  const own = Object.keys(fault.fields).flatMap((key) => (key in links || values[key] === undefined ? [] : [values[key]].flat().join("-")));
  return `${action.type}(${[...("from" in action ? [compactLink(action)] : []), ...own].join(",")})`;
}

const byText = (validator: number | undefined): string => (validator === undefined ? "" : `,${validator}`);

function byzantineText({ validator, strategy, chance, views, schedule }: ByzantineRole): string {
  const rules = schedule === undefined ? "" : JSON.stringify(schedule).replaceAll('"', "");
  return `${validator}:${strategy}${rules}:${views === undefined ? chance : `views${views.join(",")}`}`;
}

function marketsText({ perSecond, ...more }: NonNullable<Scenario["markets"]>): string {
  const given = (["version", "upgradeAtMs", "strategies"] as const).filter((key) => more[key] !== undefined);
  return [`${perSecond}/s`, ...given.map((key) => `${key}:${more[key]}`)].join(",");
}

function signersText({ validators, faults }: SignersPlan): string {
  const struck = faults.map(
    ({ type, validator, atMs, forMs }) => `;${type}(${validator})@${atMs}${forMs === undefined ? "" : `+${forMs}`}`,
  );
  return `[${validators.join(",")}${struck.join("")}]`;
}
