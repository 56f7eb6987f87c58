/** The page about how each field of a venue file changes later (VF21). */

import { usageFailure } from "../../../../command/failure.ts";
import { code, pageOf, prose, table } from "../../../../scripts/docs/reference/markdown.ts";
import { LATER_CHANGES, type LaterChange, type Way } from "../../../venue_file/later_changes.ts";
import { leafFieldsOf } from "./venue_file.ts";

const INTRODUCTION = `This page says how each [field of \`venue.yaml\`](venue.md) changes on a running chain that is up to date. Edit the file,
  and [compare it with the chain](../venue/venue-file.md#change-a-venue-from-its-file) to get the commands. Read [Never](#never) before you
  found a chain.`;

const WAYS: Readonly<Record<Way, readonly [title: string, text: string]>> = {
  "at once": ["At once", "No delay applies. The issuer and the registrar also add assets and fund new accounts at once."],
  "by announcement": [
    "By announcement",
    `The [signers](../venue/keys.md) approve it, it waits for \`keys.delay\`, and the guardian can strike it out. Markets, feeds and contracts are
    also added and taken out in this way.`,
  ],
  "by plan": ["By plan", "The validators sign an [upgrade plan](../../../docs/operate/upgrades.md). It also adds modules."],
  never: ["Never", "Nor is a module or an asset's symbol ever removed, since accounts may hold money in them."],
};

/** Throws CommandFailure unless each field has exactly one entry, and each "never" its reason. */
export function venueChangesPage(schemaText: string, entries: readonly LaterChange[] = LATER_CHANGES): string {
  const known = leafFieldsOf(schemaText);
  const listed = entries.flatMap(({ way, fields, text }) => (way === "never" && text === "" ? [] : fields));
  const wrong = [
    ...known.filter((path) => !listed.includes(path)),
    ...listed.filter((path, at) => !known.includes(path) || listed.indexOf(path) < at),
  ];
  if (wrong.length > 0)
    throw usageFailure(`exchange/venue_file/later_changes.ts must have one entry for each field; see ${wrong.join(", ")}`);
  const sections = Object.entries(WAYS).flatMap(([way, [title, text]]) => {
    const rows = entries.filter((entry) => entry.way === way).map((entry) => [fieldsText(entry.fields), entry.text]);
    return [`## ${title}`, prose(text), table(["Fields", way === "never" ? "Why" : "How"], rows)];
  });
  return pageOf("Changing a venue", "exchange/venue_file/later_changes.ts", [prose(INTRODUCTION), ...sections]);
}

/** Fields with one parent name it once. */
function fieldsText(fields: readonly string[]): string {
  const parentOf = (path = ""): string => path.slice(0, path.lastIndexOf(".") + 1);
  return fields.map((path, at) => code(parentOf(path) === parentOf(fields[at - 1]) ? path.slice(parentOf(path).length) : path)).join(", ");
}
