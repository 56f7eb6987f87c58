/** The production sealing suite: TDH2-R255-FO on the group of split_group.ts. It is a separate file so that a signature worker loads
 *  nothing else. */

import { createSealingBackend } from "../../crypto/sealing/backend.ts";
import { assembleFieldModule, type FieldModule } from "../../crypto/sealing/curve/field_module.ts";
import type { Group } from "../../crypto/sealing/group.ts";
import { createSodiumGroup } from "../../crypto/sealing/sodium_group.ts";
import { createSplitGroup, type SplitPoint } from "../../crypto/sealing/split_group.ts";
import type { SealingBackend } from "../../types/sealing/sealing.ts";
import { loadSodium } from "./sodium.ts";

/** Resolves after the WebAssembly is compiled, about 10 ms the first time. */
export async function loadSealingBackend(): Promise<SealingBackend> {
  return createSealingBackend(await loadSealingGroup());
}

export async function loadSealingGroup(): Promise<Group<SplitPoint, Uint8Array>> {
  group ??= loadSodium().then((sodium) => createSplitGroup(createSodiumGroup(sodium), instantiateFieldModule()));
  return await group;
}

export function instantiateFieldModule(): FieldModule {
  return new WebAssembly.Instance(new WebAssembly.Module(assembleFieldModule())).exports;
}

/** Node's typings lack this global. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object) => { readonly exports: FieldModule };
};

let group: Promise<Group<SplitPoint, Uint8Array>> | undefined;
