/** What `sealstone upgrade plan --venue` prints. */

import { describeValue } from "../../../command/result.ts";
import type { NamedModule } from "../../../node/config/named_modules.ts";
import type { Difference, Remedy } from "../../command/sdk/venue_changes.ts";

export interface ReportedDifference extends Omit<Difference, "remedy"> {
  readonly how: Remedy["type"];
  readonly why: string | undefined;
}

export interface VenueReport {
  readonly chainId: string;
  readonly height: number;
  readonly isEqual: boolean;
  readonly differences: readonly ReportedDifference[];
  /** The modules of the plan that is needed now. */
  readonly plan: readonly NamedModule[] | null;
  readonly planFile: string | null;
  /** The arguments of `sealstone`, in the order in which they are to run. */
  readonly commands: readonly (readonly string[])[];
  readonly notes: readonly string[];
}

const HEADINGS: Readonly<Record<Remedy["type"], string>> = {
  plan: "By an upgrade plan of the validators:",
  commands: "By the venue's operations:",
  underWay: "Under way:",
  later: "Later, after the other changes:",
  manual: "By the operators:",
  fixed: "These cannot be changed on a running chain:",
};

export function reportText(file: string, { height, isEqual, differences, plan, planFile, commands, notes }: VenueReport): string {
  if (isEqual) return [`No changes. The chain equals ${file} at height ${height}.`, ...notes].join("\n");
  const groups = Object.entries(HEADINGS).flatMap(([how, heading]) => {
    const own = differences.filter((each) => each.how === how);
    return own.length === 0 ? [] : [heading, ...own.flatMap((each, at) => linesOf(each, own[at + 1]))].join("\n");
  });
  const entries = plan?.map(
    ({ name, version, parameters }) => `  ${name}, version ${version}\n${describeValue(parameters).replace(/^/gm, "    ")}`,
  );
  const countOf = (sign: Difference["sign"]): number => differences.filter((each) => each.sign === sign && each.how !== "fixed").length;
  const impossible = differences.filter(({ how }) => how === "fixed").length;
  const counts = `${countOf("+")} to add, ${countOf("~")} to change, ${countOf("-")} to remove${impossible === 0 ? "" : `, ${impossible} impossible`}.`;
  const lines = commands.map((words) => `  sealstone ${words.map(shellWordOf).join(" ")}`);
  const again = "Then compare again, until there are no changes. That also gives the approvals for what you have announced.";
  return [
    `${file} differs from the chain at height ${height}: ${counts}`,
    ...groups,
    ...(entries === undefined ? [] : [[planFile === null ? "The plan:" : `Wrote the plan to ${planFile}:`, ...entries].join("\n")]),
    ...notes,
    ...(lines.length === 0 ? [] : [["Run these in order, each where its key is, and stop if one fails:", ...lines].join("\n"), again]),
  ].join("\n\n");
}

/** Neighbours with the same remark share it. */
function linesOf({ sign, key, text, how, why, caution }: ReportedDifference, next: ReportedDifference | undefined): readonly string[] {
  const remark = how === "fixed" ? undefined : caution;
  const remarks = [why === next?.why ? undefined : why && `(${why})`, remark === next?.caution ? undefined : remark];
  return [`  ${sign} ${key}: ${text}`, ...remarks.flatMap((each) => (each === undefined ? [] : `      ${each}`))];
}

const shellWordOf = (word: string): string => (/^[\w%+,./:=@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
