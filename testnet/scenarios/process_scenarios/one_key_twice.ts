/** Two processes with one key: the worst mistake of an operator. */

import { EXIT_CODES } from "../../../command/failure.ts";
import { CheckFailure } from "../../verdict/failures.ts";
import type { ProcessScenario } from "./scenario.ts";

export const oneKeyTwice: ProcessScenario = {
  name: "one_key_twice",
  purpose: "A second process with a validator's key, on an empty store, ends by itself and signs nothing; the first one goes on.",
  validators: 4,
  takesCheckout: false,
  prepare: () => ({
    async tell(stage) {
      const answer = await stage.act("a second process with the key of V3", [3], { type: "twin", validator: 3 });
      const { done, exitCode } = answer as { readonly done: string; readonly exitCode: number | null };
      if (exitCode !== EXIT_CODES.safety) throw new CheckFailure("signedOnce", "safety", done);
      await stage.goOn();
    },
  }),
};
