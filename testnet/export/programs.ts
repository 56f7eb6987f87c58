/** TN13: the programs of a venue, such as price reporters and witnesses. Each runs beside one validator, or on a host of its own
 *  with a full node, and gets its own files alone. */

import { usageFailure } from "../../command/failure.ts";
import { isHost, isLoopback } from "../../command/hosts.ts";
import { serviceName } from "./kubernetes.ts";
import type { Target } from "./options.ts";
import type { ExportedFile, NetworkParts, NetworkProgram, PlacedProgram } from "./parts.ts";
import type { PlacedValidator } from "./placement.ts";

/** The position of the validator beside which a program runs. `reporter-1` and `witness-1` get the first, and so on in turn. */
export const validatorFor = (name: string, validators: number): number => (Number(/-(\d+)$/.exec(name)?.[1] ?? 1) - 1) % validators;

/** Gives each program those of `files` that lie in the folder of its name. */
export function placePrograms(
  programs: readonly NetworkProgram[],
  { files, validators, programNodes = [] }: Pick<NetworkParts, "validators" | "programNodes"> & { readonly files: readonly ExportedFile[] },
): readonly PlacedProgram[] {
  return programs.map((program) => {
    const folder = `${program.name}/`;
    const own = files.filter(({ path }) => path.startsWith(folder)).map(({ path, text }) => [path.slice(folder.length), text] as const);
    return {
      ...program,
      files: Object.fromEntries(own),
      node:
        programNodes.find((node) => node.program === (program.beside ?? program.name)) ??
        (validators[validatorFor(program.name, validators.length)] as PlacedValidator),
    };
  });
}

/** CU84: a full node for each program of `ownHosts`, numbered after those of closed validators. Throws CommandFailure "usage". */
export function placeProgramNodes(ownHosts: ReadonlyMap<string, string>, target: Target): readonly PlacedValidator[] {
  const taken = [...target.hosts, ...(target.fullHosts ?? [])].map((host) => host.toLowerCase());
  return [...ownHosts].map(([program, host], index) => {
    const validator = index + (target.isClosed === true ? target.validators : 0);
    const node = { ...target.firstPorts, validator, isFullNode: true, program } as const;
    if (target.engine === "k8s") return { ...node, host: serviceName(node) };
    if (!isHost(host)) throw usageFailure(`the host of ${program}, ${JSON.stringify(host)}, is neither a name nor an address`);
    if (taken.includes(host.toLowerCase())) throw usageFailure(`${program} needs a host of its own, but ${host} runs another node`);
    if (isLoopback(host) !== target.hosts.every(isLoopback))
      throw usageFailure(`${program} on ${host} and the validators cannot reach each other; name all hosts, and none by loopback`);
    taken.push(host.toLowerCase());
    return { ...node, host };
  });
}
