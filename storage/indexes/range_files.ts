/** Databases that each hold a range of heights. Pruning deletes whole files (E34), because deleting rows frees no disk space. The first
 *  file has the bare name, which was the only one before there were ranges. */

import { Height } from "../../types/ids.ts";
import type { Files } from "../files/files.ts";

export interface RangeFile {
  readonly name: string;
  /** The range goes from here to the next file's first height. */
  readonly first: Height;
}

/** The ranges of all files with this base name, ascending. */
export function rangeFilesAmong(names: readonly string[], base: string): RangeFile[] {
  const found: RangeFile[] = [];
  for (const name of names) {
    const first = name === `${base}.sqlite` ? 1 : name.startsWith(`${base}-`) ? Number(RANGE_NAME.exec(name)?.[1]) : Number.NaN;
    if (!Number.isNaN(first)) found.push({ name, first: Height.of(first) });
  }
  return found.sort((left, right) => left.first - right.first);
}

/** `isFirst`: no older range is left, whatever height this one begins at. */
export function rangeFileFrom(base: string, first: Height, isFirst: boolean): RangeFile {
  return isFirst ? { name: `${base}.sqlite`, first: Height.of(1) } : { name: `${base}-${String(first).padStart(16, "0")}.sqlite`, first };
}

/** Files whose range lies wholly below a height. */
export function rangesBelow<Range extends Pick<RangeFile, "first">>(ranges: readonly Range[], height: Height): readonly Range[] {
  return ranges.filter((_, index) => (ranges[index + 1]?.first ?? Number.POSITIVE_INFINITY) <= height);
}

/** Also removes SQLite's auxiliary files. */
export function removeDatabase(files: Pick<Files, "exists" | "remove">, path: string): void {
  for (const end of ["", "-wal", "-shm"]) if (files.exists(`${path}${end}`)) files.remove(`${path}${end}`);
}

const RANGE_NAME = /-(\d{16})\.sqlite$/;
