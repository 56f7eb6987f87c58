/** Attaches a scenario's clients, its checkers and the readers of its trace to a testnet that has started. */

import { join } from "node:path";
import type { SimulatedModule } from "../../chaos/module_sim.ts";
import type { Tally } from "../../chaos/modules/tally.ts";
import { createLeaderTracker, type LeaderTracker } from "../../chaos/scenario/leader_tracker.ts";
import { withOutsideTruths } from "../../chaos/workload/outside_truths.ts";
import { createSealedTruths } from "../../chaos/workload/sealed_truths.ts";
import type { Output } from "../../command/output.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { readGenesis } from "../../node/config/genesis_file.ts";
import { readTextFileSync } from "../../node/config/text_file.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import type { Finding } from "../control/conclusion.ts";
import type { LiveTestnet } from "../control/live_testnet.ts";
import { factsOf } from "../processes/cluster.ts";
import { createTraceReader } from "../trace/trace_reader.ts";
import { type AttachedAlerts, attachAlerts } from "./alerts/attach.ts";
import { type Audit, createAudit } from "./audit.ts";
import { CLIENT_EVENTS, type Clients, createClients } from "./clients.ts";
import { readMemberNodes } from "./member_nodes.ts";
import type { ProcessPlan } from "./plan.ts";
import { createPresentSet, type PresentSet } from "./present_set.ts";
import type { ClientSuite } from "./recorded/suite.ts";

export interface Attached {
  readonly audit: Audit;
  readonly alerts: AttachedAlerts;
  /** Not started yet. */
  readonly clients: Clients;
  readonly present: PresentSet;
  readonly leaders: LeaderTracker;
}

export interface AttachOptions {
  readonly plan: ProcessPlan;
  readonly modules: readonly SimulatedModule[];
  readonly tally?: Tally;
  readonly suite?: ClientSuite | undefined;
  readonly output: Output;
  /** How much later than planned the heal comes. */
  readonly lateMs: () => number;
  /** Ends the run with this error. */
  readonly fail: (error: Error) => void;
  readonly onFinding: (finding: Finding) => void;
}

export async function attachClients(testnet: LiveTestnet, options: AttachOptions): Promise<Attached> {
  const { plan, output } = options;
  const { scenario, validators } = plan;
  const { directory } = testnet.files;
  const genesis = await readGenesis(join(directory, "genesis.json"));
  const directories = factsOf(directory, { validators, builders: scenario.builders?.length ?? 0 });
  const members =
    scenario.members && (await readMemberNodes({ directory, chainId: chainIdOf(genesis), count: validators, serving: testnet.serving }));
  const present = createPresentSet(scenario, {
    keys: members?.keys.map(({ ed25519PublicKey }) => ed25519PublicKey) ?? [],
    onChange(change) {
      output.say(`epoch ${change.epoch} begins after height ${change.height}: the validators are ${change.validators.join(", ")}`);
      output.event({ type: "epoch", ...change });
    },
  });
  // Of several clusters, only the first has the user's clients. The auditor decrypts what they seal (CF21).
  const suite = scenario.workload.hasOutsideClients && options.suite;
  const outsideTruths = suite && withOutsideTruths(createSealedTruths(), await loadSealingBackend());
  const about = { genesis, scenario, members, modules: options.modules, truths: outsideTruths ?? createSealedTruths() };
  const alerts = attachAlerts(testnet, plan);
  const audit = await createAudit({
    ...about,
    directories,
    toldDirectory: join(directory, "clients", "facts"),
    tally: options.tally,
    onFinding: options.onFinding,
    onEvent: alerts.observe,
    beforeRetiring: () => clients.readTrace(),
  });
  const leaders = createLeaderTracker(scenario);
  const types = [...CLIENT_EVENTS, ...(scenario.faults.some(({ targets }) => targets !== undefined) ? (["enteredView"] as const) : [])];
  const reader = createTraceReader(directories.slice(0, validators), { types, removesFiles: false });
  const clients: Clients = await createClients({
    ...about,
    reader,
    serving: () => testnet.serving,
    servingBuilders: () => testnet.servingBuilders,
    outside: suite && {
      suite,
      urls: urlsOf(directory, "v", validators),
      builderUrls: urlsOf(directory, "b", scenario.builders?.length ?? 0),
    },
    onEvent(event) {
      outsideTruths?.observe(event);
      present.observe(event);
      leaders.observe(event);
    },
    lateMs: options.lateMs,
    fail: options.fail,
    tell: audit.tell,
  });
  return { audit, alerts, clients, present, leaders };
}

/** From the configurations, since a node that starts late does not serve yet. */
function urlsOf(directory: string, prefix: "v" | "b", count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => {
    const text = readTextFileSync(join(directory, `${prefix}${index}`, "config.json"), "configuration");
    const { host, port } = (JSON.parse(text) as { readonly rpc: { readonly host: string; readonly port: number } }).rpc;
    return `http://${host}:${port}`;
  });
}
