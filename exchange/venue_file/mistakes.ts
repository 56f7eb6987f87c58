/** VF2: a mistake in a venue file is reported with its line and its key. */

import { type CommandFailure, usageFailure } from "../../command/failure.ts";
import { pathText } from "../../node/config/json_file.ts";
import { InputError } from "../../types/assets/units.ts";

export interface Mistake {
  readonly line?: number | undefined;
  readonly path?: readonly PropertyKey[];
  readonly message: string;
}

/** An InputError with the path of the key that caused it. */
export class KeyError extends Error {
  override readonly name = "KeyError";
  readonly path: readonly PropertyKey[];

  constructor(path: readonly PropertyKey[], message: string) {
    super(message);
    this.path = path;
  }
}

/** Runs `read`, and reports its InputError at this path below the current one. */
export function at<T>(path: readonly PropertyKey[], read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof InputError) throw new KeyError(path, error.message);
    throw error instanceof KeyError ? new KeyError([...path, ...error.path], error.message) : error;
  }
}

/** Refuses the value at a path below the current one. */
export function refuse(path: readonly PropertyKey[], message: string): never {
  throw new KeyError(path, message);
}

const SHOWN_MAX = 8;

export function failureOf(file: string, mistakes: readonly Mistake[], what = "the venue file"): CommandFailure {
  const lines = mistakes
    .toSorted((left, right) => (left.line ?? 0) - (right.line ?? 0))
    .slice(0, SHOWN_MAX)
    .map(({ line, path = [], message }) => {
      const place = [...(line === undefined ? [] : [`line ${line}`]), ...(path.length === 0 ? [] : [pathText(path)])];
      return `  ${place.join(", ") || "(file)"}: ${message}`;
    });
  const more = mistakes.length > SHOWN_MAX ? [`  and ${mistakes.length - SHOWN_MAX} more`] : [];
  return usageFailure([`${what} ${file} has mistakes:`, ...lines, ...more].join("\n"));
}
