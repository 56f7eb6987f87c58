/** Planted bugs of namespaces. The simulator must find those of the state, and the module's tests those of node and SDK. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const STATE = { class: "namespaces", file: "modules/namespaces/state/index.ts", scenario: "namespaces_state_sync" } as const;
const RULES = { class: "namespaces", test: "modules/namespaces/test/rules.test.ts" } as const;
const FOLLOW = { class: "namespaces", test: "modules/namespaces/test/follow.test.ts" } as const;
const PAGE = { ...FOLLOW, file: "modules/namespaces/client/page.ts", rule: "SQ3" } as const;

export const MUTANTS: readonly Mutant[] = [
  {
    ...STATE,
    name: "failed-bundle-changes-head",
    rule: "SQ4",
    find: 'if (result !== "ok") return result;',
    replace: 'if (result !== "ok") return name === parts[0]?.name ? result : "ok";',
    what: "A bundle whose later part fails leaves the heads of its earlier parts changed.",
  },
  {
    ...STATE,
    name: "stranger-appends",
    rule: "SQ1",
    find: "log.writer !== ANYBODY && log.writer !== entry.sender",
    replace: "false",
    what: "Anybody can append to a namespace that has one writer.",
  },
  {
    ...STATE,
    name: "head-forgets-entries",
    rule: "SQ2",
    find: "nextHeadOf(log.head,",
    replace: "nextHeadOf(EMPTY_HEAD,",
    what: "The head covers only the last entry.",
  },
  {
    ...STATE,
    name: "bundle-hash-of-first-part",
    rule: "SQ2",
    find: "bundleHashOf(parts)",
    replace: "bundleHashOf(parts.slice(0, 1))",
    what: "An entry does not commit to the other parts of its bundle.",
  },
  {
    ...RULES,
    file: STATE.file,
    name: "namespace-opened-again",
    rule: "SQ1",
    find: 'if (tables.logs.has({ name })) return "nameTaken";',
    replace: "",
    what: "Opening a namespace again empties it.",
  },
  {
    ...RULES,
    file: "modules/namespaces/wire/parts.ts",
    name: "part-padding-unchecked",
    rule: "SQ5",
    find: " || bytes.subarray(dataEnd, at).some((byte) => byte !== 0)",
    replace: "",
    what: "The same parts have several encodings.",
  },
  {
    ...PAGE,
    name: "follower-ignores-head",
    find: "head !== end.head",
    replace: "false",
    what: "A follower takes entries in any order.",
  },
  {
    ...PAGE,
    name: "follower-ignores-count",
    find: " || entries.length !== end.count - from",
    replace: "",
    what: "A follower takes a page that lacks its first entry.",
  },
  {
    ...PAGE,
    name: "follower-ignores-data",
    find: "dataHashOf(data) !== entry.dataHash",
    replace: "false",
    what: "A follower takes other data than the entry's hash names.",
  },
  {
    ...FOLLOW,
    file: "modules/namespaces/client/follow.ts",
    name: "follower-ignores-cursor",
    rule: "SQ7",
    find: "checkCursor(page.start);",
    replace: "",
    what: "A follower resumes from the cursor of another namespace.",
  },
  {
    ...FOLLOW,
    file: "node/history/block_recorder.ts",
    name: "entries-unwritten-at-snapshot",
    rule: "SQ6",
    find: "beforeSnapshot: flush,",
    replace: "",
    what: "A crash after a snapshot loses the entries that were still queued.",
  },
];
