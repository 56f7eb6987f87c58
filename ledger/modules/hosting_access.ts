/** Implements `hosting` of a module's context (MK38). */

import type { ModuleApi } from "../../types/modules/declaration.ts";
import { LATEST_RULES } from "../../types/protocol_rules.ts";
import type { LedgerState } from "../ledger_state.ts";
import { idWords } from "../tables/record_layout.ts";
import { PAYLOAD } from "../transactions/transaction_bytes.ts";
import type { Dispatch } from "./dispatch.ts";
import type { HostingAccess } from "./hosting.ts";
import type { CallRunner } from "./remote.ts";
import { remoteAccessOf } from "./remote_access.ts";
import type { ModuleRuntime } from "./runtime.ts";

interface Parts {
  readonly state: LedgerState;
  readonly runtime: ModuleRuntime;
  readonly dispatch: Dispatch;
}

export function hostingAccessOf(own: ModuleApi, { state, runtime, dispatch }: Parts): HostingAccess {
  const { reader } = dispatch;
  const { isOpen, gasOf, gasPrice, countGas, call } = remoteAccessOf(own.id, { state, runtime, reader });
  return {
    isOpen,
    gasOf,
    gasPrice,
    countGas,
    get period() {
      return runtime.period;
    },
    get isAborted() {
      return runtime.frame.code !== 0;
    },
    abort: (code) => runtime.frame.abort(code),
    runAs(sender, slots) {
      const { code } = call({ sender, nonce: 0, slots });
      // The markets remember the subaccount of the last sender, and the transaction's next operation has another one.
      dispatch.forget();
      return code;
    },
    serviceOf({ id, name, legacy }) {
      if (legacy === undefined) return runtime.instanceOf(id)?.service;
      return (state.tree.moduleOf(id)?.api.version ?? 1) < (legacy.serviceVersion ?? 1) ? undefined : dispatch.serviceFor(name, own.id);
    },
    decimalsOf: (asset) => (state.assets.has(asset) ? state.assets.describe(asset).decimals : undefined),
    tryOut(sender, body) {
      const { frame } = runtime;
      if (frame.access !== "read" || state.undo.isOpen) throw new TypeError("only a query can try an operation out");
      return frame.suspend(() => {
        (runtime.calls as CallRunner).begin({ height: state.meta.height + 1, timeMs: state.meta.timeMs, rules: LATEST_RULES });
        reader.loadNone();
        reader.words.set(idWords(sender), PAYLOAD.sender);
        runtime.environment.sender.set(idWords(sender));
        state.undo.open();
        frame.call({ module: own.name, name: "tryOut", access: "operation", workMax: frame.workLeft, run: body }, undefined, undefined);
        state.undo.rollBack();
        runtime.setBlock(state.meta);
        return { code: frame.code };
      });
    },
  };
}
