/** HC5 Draws the calls that violate a check of the history, one in each row. The axis shows the order of invocations and ends and not
 *  their distance, since calls of a millisecond and of many seconds meet in one picture. */

import type { Anomaly } from "../../history/checker.ts";
import { describeCall, describeSpan } from "../../history/history.ts";
import { escapeMarkup } from "../escape.ts";
import { box, PICTURE_WIDTH, PLOT_LEFT, PLOT_RIGHT, widthOf, words } from "./svg.ts";

const ROW_HEIGHT = 44;
const BAR_HEIGHT = 12;

export function renderAnomaly({ check, calls, earlier }: Anomaly): string {
  const events = calls.flatMap(({ invoked, ended }) => [invoked, ended]).sort((left, right) => left - right);
  const x = (event: number): number => PLOT_LEFT + ((PLOT_RIGHT - PLOT_LEFT) * events.indexOf(event)) / (events.length - 1);
  const rows = calls.flatMap((call, row) => {
    const y = row * ROW_HEIGHT;
    const text = `${describeCall(call)} (${describeSpan(call)})`;
    const bar = { x: x(call.invoked), y: y + 24, width: x(call.ended) - x(call.invoked), height: BAR_HEIGHT };
    return [
      box({ x: 0, y: y + ROW_HEIGHT - 1, width: PICTURE_WIDTH, height: 0.6 }, "grid"),
      words(`client ${call.client}`, { x: 8, y: y + 27 }),
      words(text, { x: Math.max(PLOT_LEFT, Math.min(bar.x, PLOT_RIGHT - widthOf(text))), y: y + 17 }),
      box(bar, call.ended === events.at(-1) ? "violation" : "call"),
    ];
  });
  const title = escapeMarkup(`The calls that violate ${check}`);
  return `<h2>${title}</h2>
<p class="meta">A bar runs from a call's invocation to its end. The order is that of real time, and distances are not to scale.
The red call ended last.${earlier === 0 ? "" : ` ${earlier} earlier calls are left out.`}</p>
<div class="scroll"><svg class="picture" viewBox="0 0 ${PICTURE_WIDTH} ${calls.length * ROW_HEIGHT}" role="img" aria-label="${title}">
${rows.join("\n")}
</svg></div>`;
}
