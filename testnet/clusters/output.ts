/** Lets several clusters write to one output. Lines and events say which cluster they are from. */

import type { Output } from "../../command/output.ts";

export const labelled = (cluster: number, text: string): string => `cluster ${cluster}: ${text}`;

/** By cluster. The live status has the latest lines of each. */
export function splitOutput(output: Output, count: number): readonly Output[] {
  const lines = new Array<string | undefined>(count).fill(undefined);
  return lines.map((_, cluster) => ({
    say: (text) => output.say(labelled(cluster, text)),
    live(text) {
      lines[cluster] = labelled(cluster, text);
      output.live(lines.filter((line) => line !== undefined).join("\n"));
    },
    event: (event) => output.event({ ...event, cluster }),
  }));
}
