/** Parses a patch file of planted bugs. The README of this folder describes the format. */

import type { Edit, FailureNumber, Mutant } from "./mutant.ts";

type Fields = Partial<Record<"class" | "needs" | "scenario" | "test" | "failure", string>>;

interface Draft {
  readonly name: string;
  readonly rule: string;
  readonly fields: Fields;
  readonly edits: { readonly file: string; readonly find: string[]; readonly replace: string[] }[];
  what?: string;
}

const HEADING = /^= (\S+) (\S+)$/;
const FIELD = /^(class|needs|scenario|test|failure): (.+)$/;

/** Throws a SyntaxError that names `path` and the line or bug at fault. */
export function parsePatch(text: string, path: string): readonly Mutant[] {
  const defaults: Fields = {};
  const drafts: Draft[] = [];
  const lines = text.replace(/^\uFEFF/, "").split(/\r?\n/);
  for (const [index, line] of lines.entries()) {
    if (line === "" || line.startsWith("#")) continue;
    const draft = drafts.at(-1);
    const edit = draft?.edits.at(-1);
    const [, name, rule = ""] = HEADING.exec(line) ?? [];
    const [, field, value = ""] = FIELD.exec(line) ?? [];
    if (name !== undefined) drafts.push({ name, rule, fields: { ...defaults }, edits: [] });
    else if (field !== undefined) (draft?.fields ?? defaults)[field as keyof Fields] = value.trim();
    else if (draft !== undefined && line.startsWith("@ ")) draft.edits.push({ file: line.slice(2).trim(), find: [], replace: [] });
    else if (edit !== undefined && /^[-+ ]/.test(line)) {
      if (!line.startsWith("+")) edit.find.push(line.slice(1));
      if (!line.startsWith("-")) edit.replace.push(line.slice(1));
    } else if (draft !== undefined && draft.what === undefined && /^[A-Z]/.test(line)) draft.what = line.trim();
    else throw new SyntaxError(`${path}:${index + 1}: unexpected line; see simulator/mutants/README.md for the format: ${line}`);
  }
  return drafts.map((draft) => mutantOf(draft, path));
}

function mutantOf({ name, rule, what, fields: { failure, ...fields }, edits }: Draft, path: string): Mutant {
  const [first, ...also] = edits.map(({ file, find, replace }): Edit => ({ file, find: find.join("\n"), replace: replace.join("\n") }));
  if (what === undefined || fields.class === undefined || first === undefined)
    throw new SyntaxError(`${path}: ${name} needs a sentence, a class and an edit`);
  return {
    name,
    rule,
    what,
    ...fields,
    class: fields.class,
    ...first,
    ...(also.length === 0 ? {} : { also }),
    ...(failure === undefined ? {} : { failure: Number(failure) as FailureNumber }),
  };
}
