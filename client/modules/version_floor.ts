/** CL90: a node that understated a version would make a client sign the weaker operation of an earlier one. Versions only rise, so the
 *  genesis and each proven declaration are a floor. No request here depends on what the client is about to send (CL47). */

import { revisionOfEntry } from "../../crypto/planned_revision.ts";
import { verifyTableProof } from "../../crypto/table_proof.ts";
import type { Genesis } from "../../types/genesis.ts";
import { markets } from "../../types/markets/declaration.ts";
import type { ModuleApi, Values } from "../../types/modules/declaration.ts";
import { revision } from "../../types/modules/revision.ts";
import { usableVersionsOf } from "../../types/modules/versions.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";
import { tableRoutesOf } from "../../types/rpc/module_routes.ts";
import type { NodeLightClient } from "../light_client.ts";
import type { CallRoute } from "../route_caller.ts";
import type { Client } from "./client.ts";
import { type Failure, fail, unanswered, withAdvice } from "./failures.ts";

interface Reported {
  readonly api: ModuleApi;
  readonly version: number;
  /** From this version on, a higher one would change nothing for the caller. */
  readonly sufficient: number;
  /** Until when the report serves, on the clock of `performance.now`. A proof of it serves as long. */
  readonly untilMs: number;
}

interface Asked {
  readonly call: CallRoute;
  readonly light: NodeLightClient;
  readonly signal?: AbortSignal | undefined;
}

/** By module id. The key is a method that a client shares with all that `use` makes of it. */
const provenVersions = new WeakMap<Client["chain"], Map<number, { readonly version: number; readonly untilMs: number }>>();

/** Undefined unless the genesis or a certified state has a higher version. It asks for a proof only below `sufficient`. */
export async function checkVersion(client: Pick<Client, "chain">, genesis: Genesis, reported: Reported, asked: Asked) {
  const { api, version, sufficient, untilMs } = reported;
  const proven = provenVersions.get(client.chain) ?? new Map();
  provenVersions.set(client.chain, proven);
  const check = () => checkFloor(api, { version, floor: Math.max(plannedVersionOf(genesis, api), proven.get(api.id)?.version ?? 0) });
  const failure = check();
  if (failure !== undefined || version >= sufficient || performance.now() < (proven.get(api.id)?.untilMs ?? 0)) return failure;
  const shown = await proveVersion(reported, asked);
  if (typeof shown !== "number") return shown;
  // A certified state that lacks the node's last upgrade says nothing of the next seconds.
  if (shown >= Math.max(version, proven.get(api.id)?.version ?? 0)) proven.set(api.id, { version: shown, untilMs });
  return check();
}

/** Undefined unless the genesis has a higher version of the markets, which have no table that could prove theirs. */
export const checkMarketsVersion = (genesis: Genesis, version: number): Failure | undefined =>
  checkFloor(markets, { version, floor: plannedVersionOf(genesis, markets) });

/** Undefined unless the genesis has a higher revision. */
export const checkRevision = (genesis: Genesis, version: number): Failure | undefined =>
  checkFloor(revision, { version, floor: genesisRevisionOf(genesis) });

/** An application may have taken the module's id, so a revision that this release knows counts by its declaration. */
function genesisRevisionOf({ plan }: Genesis): number {
  const entry = plan?.modules.find(({ id }) => id === revision.id);
  if (entry === undefined) return 0;
  return entry.version > LATEST_REVISION ? entry.version : revisionOfEntry(entry);
}

const plannedVersionOf = ({ plan }: Genesis, api: ModuleApi): number => plan?.modules.find(({ id }) => id === api.id)?.version ?? 0;

/** An honest node that lags says the same as one that lies, so the client asks the others, and this one again. */
function checkFloor({ name }: ModuleApi, { version, floor }: Readonly<Record<"version" | "floor", number>>): Failure | undefined {
  if (version >= floor) return undefined;
  return fail(
    "behind",
    `The node reports version ${version} of "${name}", but the chain has reached ${floor}. Try again, or use another node.`,
  );
}

/** The version in a recent certified state, from the proof of a key of zeros. Undefined if no table of the reported version could show it. */
async function proveVersion({ api, version }: Reported, { call, light, signal }: Asked): Promise<number | Failure | undefined> {
  const declarations = usableVersionsOf(api);
  const listed = declarations.find((each) => each.version === version);
  const asked = Object.values(listed?.tables ?? {}).find(({ ordered }) => ordered);
  const key = asked?.key.decode(new Uint8Array(asked.key.bytes), 0) as Values | undefined;
  if (listed === undefined || asked === undefined || key === undefined) return undefined;
  const answer = await call(tableRoutesOf(listed, asked).prove, { fast: 1, ...key }, { signal });
  if (!answer.ok) return unanswered(answer.failure);
  const certified = await light.verifyStateRoot(answer.value);
  if (!certified.ok) return withAdvice(certified);
  const claim = { root: certified.value, key, proof: answer.value.proof ?? new Uint8Array(0) };
  const active = declarations.find((each) => {
    const table = each.tables[asked.name];
    return table !== undefined && verifyTableProof({ ...claim, api: { ...each, earlier: [], includes: [] }, table }).ok;
  });
  return active?.version ?? fail("unprovenTerms", `The node does not prove version ${version} of "${api.name}". Use another node.`);
}
