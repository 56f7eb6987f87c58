/** A stable view of a store's logs, however long reading takes. Their files are held open, so whatever a running node prunes or rewrites
 *  meanwhile stays readable. The counter is opened first, then the journal, then the other logs, since each may lag behind the next but
 *  is never ahead of it. */

import { LOG_KINDS, type LogName, segmentName, segmentsAmong } from "../logs/segment_header.ts";
import type { Files, OpenFile } from "./files.ts";

/** Opens the logs for reading. Throws ENOENT if a file is deleted before it is opened. The owner of `files` closes them. */
export function holdLogs(files: Files, directory: string): Files {
  const counterPath = `${directory}/counter`;
  const counter = files.readAll(counterPath);
  const held = new Map<string, OpenFile>();
  const segmentsOf = (names: readonly string[], log: string): string[] =>
    segmentsAmong(names, log as LogName).map((segment) => segmentName(log as LogName, segment));
  const hold = (name: string): void => void held.set(`${directory}/${name}`, files.open(`${directory}/${name}`));
  const before = files.list(directory);
  segmentsOf(before, "journal").forEach(hold);
  const after = files.list(directory);
  const later = Object.keys(LOG_KINDS).flatMap((log) => (log === "journal" ? [] : segmentsOf([...before, ...after], log)));
  new Set(later).forEach(hold);
  const names = [...new Set([...before, ...later])].sort();
  return {
    ...files,
    list: (path) => (path === directory ? names : files.list(path)),
    exists: (path) => held.has(path) || files.exists(path),
    open: (path) => held.get(path) ?? files.open(path),
    readAll: (path) => (path === counterPath ? counter : files.readAll(path)),
  };
}
