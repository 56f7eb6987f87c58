/** Validity in a node: it names its verifier (NM9). ZK1 without o1js the node says what to install, and stops before the module's first
 *  block. */

import { moduleFile } from "../../../../command/module_file.ts";
import type { ModulesReader } from "../../../../ledger/modules/reader.ts";
import type { NodeModule } from "../../../../node/modules/interface.ts";
import { validity } from "../api.ts";
import { findLibrary, INSTALL_O1JS, requireLibrary } from "./kimchi/library.ts";

export const node: NodeModule = {
  proofVerifier: new URL(moduleFile("./kimchi/verifier.ts"), import.meta.url),
  start({ ledger, log }) {
    let isInstalled = findLibrary() !== undefined;
    const beforeBlock = (height: number): void => {
      if (isInstalled || !runsAt(ledger.modules, height)) return;
      requireLibrary();
      isInstalled = true;
    };
    beforeBlock(ledger.height);
    if (!isInstalled) log.warn(`a plan activates private transfers, and this node stops before that unless you run: ${INSTALL_O1JS}`);
    return { beforeBlock };
  },
};

const runsAt = ({ active, upgrades: { pending } }: ModulesReader, height: number): boolean =>
  active.some(({ api }) => api.id === validity.id) ||
  (pending !== undefined && height >= pending.height && pending.modules.some(({ id }) => id === validity.id));
