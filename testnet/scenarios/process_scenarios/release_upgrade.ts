/** The promise of docs/operate/releases.md: releases run side by side, and a network is upgraded one node after the other. */

import type { ProcessScenario } from "./scenario.ts";

const VALIDATORS = 4;

export const releaseUpgrade: ProcessScenario = {
  name: "release_upgrade",
  purpose: "A network of an older release is upgraded to this one, one validator after the other, and the chain goes on.",
  validators: VALIDATORS,
  takesCheckout: true,
  // At the usual load a slow machine has no processor time left in which a restarted validator could catch up.
  load: 4,
  prepare(checkout) {
    const upgraded = new Set<number>();
    return {
      chaos: { checkoutOf: (validator) => (upgraded.has(validator) ? undefined : checkout) },
      async tell(stage) {
        await stage.goOn();
        for (let validator = 0; validator < VALIDATORS; validator++) {
          upgraded.add(validator);
          const act = (name: "stop" | "restart") => ({ type: "process", act: name, validator });
          await stage.act(`upgrade V${validator}`, [validator], act("stop"), act("restart"));
          await stage.goOn();
        }
      },
    };
  },
};
