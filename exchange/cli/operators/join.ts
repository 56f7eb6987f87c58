/** `sealstone network join`: checks a genesis against the agreed files and one operator's secrets (VF9), and writes its deployment. */

import { join } from "node:path";
import { quoted } from "../../../chaos/modules/choice_options.ts";
import { usageFailure } from "../../../command/failure.ts";
import { type JsonChoice, printResult } from "../../../command/result.ts";
import { warn } from "../../../command/sdk/outcome.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { revisionOf } from "../../../crypto/planned_revision.ts";
import { genesisToJson, readGenesis } from "../../../node/config/genesis_file.ts";
import { requireEmpty, writeFiles } from "../../../testnet/export/deployment.ts";
import { buildCommandOf } from "../../../testnet/export/image.ts";
import { MANIFESTS } from "../../../testnet/export/kubernetes.ts";
import type { Genesis } from "../../../types/genesis.ts";
import type { ChainId } from "../../../types/ids.ts";
import { type Operator, readOperator } from "../../venue_file/operator_file.ts";
import { type DeploymentOptions, deploymentOf, type OwnDeployment } from "./deployment.ts";
import { canonicalOf, fingerprintOf, variablesOf } from "./fingerprint.ts";
import { assemble, earlierRevisionWarning, type Founding, type FoundingOptions, roleNamesOf } from "./founding.ts";
import { holdersText } from "./genesis.ts";
import { PUBLIC_FILE, publicKeysIn } from "./key_folder.ts";

export interface JoinOptions extends FoundingOptions, DeploymentOptions, JsonChoice {
  readonly genesis: string;
}

export interface Joined extends Omit<OwnDeployment, "files"> {
  readonly chainId: ChainId;
  readonly revision: number;
  readonly fingerprint: string;
  readonly roles: readonly string[];
  /** Relative to the directory. */
  readonly files: readonly string[];
  readonly text: string;
}

export async function runJoin(directory: string, files: readonly string[], options: JoinOptions): Promise<void> {
  const { text, ...joined } = await joinNetwork(directory, files, options);
  printResult(joined, { json: options.json, text, pipe: "text" });
}

/** Writes nothing unless all checks pass. Throws CommandFailure. */
export async function joinNetwork(directory: string, files: readonly string[], options: JoinOptions): Promise<Joined> {
  requireEmpty(directory);
  const given = await readGenesis(options.genesis, warn);
  const founding = await assemble(files, options, given);
  const own = await findOwn(founding, options.keys);
  requireSame(given, founding, options);
  const warning = earlierRevisionWarning(founding, options, options.genesis);
  if (warning !== undefined) warn(warning);
  const revision = revisionOf(given);
  const fingerprint = await fingerprintOf(founding, options.venue);
  const deployment = await deploymentOf(founding, own, options);
  // It is copied as it is, and a service reads its configuration as another user.
  writeFiles(directory, deployment.files, 0o755);
  const chainId = chainIdOf(founding.genesis);
  const used = roleNamesOf(founding.venue);
  const roles = own.roles.map(({ name }) => name).filter((name) => used.has(name));
  const held = [...(own.validator === undefined ? [] : [deployment.node]), ...roles];
  const text = [
    holdersText(founding),
    `The genesis has revision ${revision}, and follows from these files, which have your keys: ${held.join(", ")}.`,
    `Wrote ${directory}. Before you start, compare both with every operator:\nChain id     ${chainId}\nFingerprint  ${fingerprint}`,
    ...variablesOf(founding, roles).map((name) => `Warning: your reporter sends the variable ${name} to a source of the venue file.`),
    ...stepsOf(directory, deployment, options),
  ].join("\n\n");
  return { ...deployment, chainId, revision, fingerprint, roles, files: deployment.files.map(({ path }) => path), text };
}

const differingKeysOf = (left: object, right: object): readonly string[] =>
  Object.keys({ ...left, ...right }).filter((key) => canonicalOf(Object(left)[key]) !== canonicalOf(Object(right)[key]));

/** The public file that has exactly the keys of this folder's secrets. */
async function findOwn({ operators }: Founding, folder: string): Promise<Operator> {
  const kept = await readOperator(join(folder, PUBLIC_FILE));
  const names = kept.roles.map(({ name }) => name);
  const actual = await publicKeysIn(folder, { operator: kept.validator?.operator, node: kept.node, roles: names });
  const given = operators.find(({ roles }) => roles.some(({ name }) => names.includes(name)));
  const remedy = `Do not start this chain. Send ${kept.file} to the others again, and make a new genesis`;
  if (given === undefined) throw usageFailure(`none of the public files has the keys of ${folder}. ${remedy}`);
  const partsOf = ({ createdAtMs, node, validator, roles }: Operator): object => ({
    "the time": createdAtMs,
    "the host or port": node,
    "the validator": validator,
    ...Object.fromEntries(roles.map((role) => [role.name, role])),
  });
  const differing = differingKeysOf(partsOf({ ...kept, ...actual }), partsOf(given));
  if (differing.length > 0) throw usageFailure(`${given.file} differs from your keys in ${folder}: ${differing.join(", ")}. ${remedy}`);
  return given;
}

/** It compares the whole file, since the chain id leaves some of it out. */
function requireSame(given: Genesis, { genesis }: Founding, options: JoinOptions): void {
  const differing = differingKeysOf(genesisToJson(given), genesisToJson(genesis));
  if (differing.length === 0) return;
  const revision = revisionOf(given);
  if (options.revision !== undefined && revision !== revisionOf(genesis))
    throw usageFailure(`${options.genesis} has revision ${revision}, and --revision asks for ${revisionOf(genesis)}; correct one of them`);
  throw usageFailure(
    `${options.genesis} does not follow from ${options.venue} and these public files: it differs in ${differing.join(", ")}. ` +
      "Do not start it. All operators need the same files, and the same --finality and --application",
  );
}

function stepsOf(
  directory: string,
  { node, emptyFiles, optionalPackages }: OwnDeployment,
  { deploy, keys }: JoinOptions,
): readonly string[] {
  if (node === null) return ["You run no node."];
  const shown = quoted(directory);
  const image = `In a checkout of Sealstone, run "${buildCommandOf(optionalPackages)}"`;
  const install = optionalPackages.length === 0 ? "" : `npx sealstone install ${optionalPackages.join(" ")}\n  `;
  const start = {
    plain: `Start it on your host:\n  ${install}npx sealstone network run ${shown}`,
    systemd: `Your host needs a checkout of Sealstone after "npm ci". Copy ${shown} to /etc/sealstone there, and run "systemctl enable --now /etc/sealstone/*.service".`,
    compose: `${image} and load the image on your host. Copy ${shown} there, and run "chown -R 1000 . && docker compose up -d" in it.`,
    k8s: `${image} and push the image to your cluster. Run "kubectl apply -f ${quoted(join(directory, MANIFESTS))}", and point your host's name at the service sealstone-${node}-peers.`,
  }[deploy ?? "plain"];
  return [...(emptyFiles.length === 0 ? [] : [`These are empty, since ${keys} lacks them: ${emptyFiles.join(", ")}.`]), start];
}
