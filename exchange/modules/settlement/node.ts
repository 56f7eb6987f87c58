/** Settlement in a node: metrics of offers and dividends. */

import type { NodeModule } from "../../../node/modules/interface.ts";
import { settlement } from "./api.ts";

export const node: NodeModule = {
  addMetrics({ gauge }, view) {
    const status = (read: (output: Readonly<Record<string, unknown>>) => readonly (readonly [string, unknown])[]) => () => {
      const active = view.core.declared?.active.find(({ api }) => api.id === settlement.id && api.name === settlement.name);
      const result = active?.query("status", {});
      const output = result?.ok === true ? result.output : undefined;
      return output === undefined ? [] : read(output).map(([state, value]) => [{ state }, Number(value)] as const);
    };
    gauge(
      "settlement_offers",
      "Offers since the module began: open, swapped, or returned to their makers.",
      status(({ open, swapped, offers }) => [
        ["open", open],
        ["swapped", swapped],
        ["returned", Number(offers) - Number(swapped) - Number(open)],
      ]),
      ["state"],
    );
    gauge(
      "settlement_dividends",
      "Dividends since the module began: announced, or paid out.",
      status(({ announced, dividends }) => [
        ["announced", announced],
        ["paid", dividends],
      ]),
      ["state"],
    );
  },
};
