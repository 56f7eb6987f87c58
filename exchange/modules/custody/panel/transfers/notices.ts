/** What a customer must know about custody's present state before a transfer. */

import { dateText } from "../../../../../client/dashboard/words.ts";
import type { TransfersContext } from "./context.ts";

export function noticesOf({ transfers, evm }: Pick<TransfersContext, "transfers" | "evm">): readonly string[] {
  const { phase, exitAtMs = 0, heldUntilMs } = evm ?? {};
  return [
    transfers?.isUnderRepair === true && "The venue is repairing its books. Withdrawals wait until it has finished.",
    transfers?.hasDeficit === true &&
      "The venue has a deficit, so deposits and withdrawals wait until it has covered that. A deposit that you send anyway may be withheld.",
    ...(transfers?.deposits ?? []).map(
      ({ stage, withheld, entry }) =>
        stage === "withheld" &&
        `${withheld.text} of your deposit has replaced stolen money, and was not credited. Ask the venue to repay entry ${entry}.`,
    ),
    transfers?.areCreditsStopped === true && "Deposits are not credited at present. They stay in the contract until credits resume.",
    heldUntilMs !== undefined && `The venue has replaced its witnesses, so no withdrawal is paid before ${dateText(heldUntilMs)}.`,
    phase === "moving" && `From ${dateText(exitAtMs)} the venue may move all funds to another contract. You can withdraw before that.`,
    phase === "moved" && "The funds have moved to another contract. You can deposit again once the venue has updated this site.",
    (phase === "windingDown" || phase === "woundDown") &&
      `The venue is closing for good, so deposits and withdrawals have stopped. Claims are paid from ${dateText(exitAtMs)}: see below.`,
  ].filter((text) => text !== false);
}
