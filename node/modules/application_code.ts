/** OG7: the hash of an application's file, which a consortium's genesis and plans name. */

import { createHash } from "node:crypto";
import { isConsortiumEntry } from "../../crypto/planned_consortium.ts";
import type { ModulesReader } from "../../ledger/modules/reader.ts";
import { consortium } from "../../types/modules/consortium.ts";
import type { PlannedModule } from "../../types/modules/upgrade_plan.ts";
import { readBytesSync } from "../config/text_file.ts";

const FILE_BYTES_MAX = 64 << 20;

interface Entry {
  readonly api: { readonly version: number };
  readonly file?: string | undefined;
}

export interface Code {
  readonly applicationVersion: number;
  readonly applicationHash: string;
}

/** The parameters of the module `consortium` for this file. The hash is the one that `sha256sum` prints. */
export const codeOf = ({ api, file }: Entry & { readonly file: string }) =>
  ({
    applicationVersion: api.version,
    applicationHash: createHash("sha256")
      .update(readBytesSync(file, "the application", FILE_BYTES_MAX))
      .digest("hex"),
  }) satisfies Code;

/** Of the application among the modules, whose newest version is the one that its file defines. */
export function ownCodeOf(modules: readonly Entry[]): Code | undefined {
  const { api, file } = modules.findLast((entry) => entry.file !== undefined) ?? {};
  return api === undefined || file === undefined ? undefined : codeOf({ api, file });
}

export function agreedCodeIn(entries: readonly PlannedModule[]): Code | undefined {
  const bytes = entries.find(isConsortiumEntry)?.parameters;
  return bytes?.length === consortium.parameters.bytes ? consortium.parameters.decode(bytes, 0) : undefined;
}

/** Undefined unless the members have agreed on another file for this version. A pending plan comes before the active one. */
export function describeOtherCode(
  own: Code | undefined,
  { active, upgrades }: Pick<ModulesReader, "active" | "upgrades">,
): string | undefined {
  const plans = [upgrades.pending?.modules ?? [], active.map(({ planned }) => planned)];
  const agreed = plans.map(agreedCodeIn).find((code) => code !== undefined && code.applicationVersion === own?.applicationVersion);
  if (own === undefined || agreed === undefined || agreed.applicationHash === own.applicationHash) return undefined;
  return (
    `the application's file differs from the one that the members have agreed on for version ${own.applicationVersion}: ` +
    `its SHA-256 is ${own.applicationHash}, and theirs is ${agreed.applicationHash}. ` +
    "This node stops if it computes another result; get the agreed file from another member"
  );
}
