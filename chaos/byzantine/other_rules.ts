/** As leader, proposes a block with another rules version than its parent's: a downgrade, or an upgrade before the operators allow it.
 *  R15: nobody votes for it, and a downgrade ends the view at once (R5). */

import { FIRST_RULES, LATEST_RULES } from "../../types/protocol_rules.ts";
import type { Strategy } from "./strategy.ts";

export function createOtherRules(): Strategy {
  return {
    beforeProposal(proposal, context) {
      const { header } = proposal;
      if (!context.acts(header.view)) return [proposal];
      const rules = header.rules === FIRST_RULES ? LATEST_RULES : FIRST_RULES;
      context.note(header.view, `proposes a block of rules ${rules} instead of ${header.rules}`);
      return [{ ...proposal, header: { ...header, rules } }];
    },
  };
}
