/** SQ8: compares what writers have sent with what followers have seen. Each part's data names its bundle and its position there. */

import { asciiBytes, bytesEqual } from "../../../types/bytes.ts";
import type { NamespaceEntry } from "../client/index.ts";
import type { Part } from "../wire/parts.ts";
import { modelBundleHash } from "./model.ts";

interface Bundle {
  readonly sender: string;
  readonly names: readonly string[];
  readonly bytes: number;
  /** Undefined while the writer knows no result. */
  isAppended: boolean | undefined;
  /** One bit for each part. */
  seen: number;
}

export interface SampledBundle {
  readonly parts: readonly Part[];
  noteResult(result: { readonly isAppended: boolean }): void;
}

const partsOf = (number: number, { names, bytes }: Bundle): readonly Part[] =>
  names.map((name, at) => ({ name, data: asciiBytes(`${number} ${at} `.padEnd(bytes, ".")) }));
const isWhole = ({ names, seen }: Bundle): boolean => seen === 2 ** names.length - 1;

export class BundleTally {
  /** Entries that followers have seen. */
  entries = 0;
  readonly #bundles: Bundle[] = [];

  /** A new bundle with a part of about `bytes` bytes for each name. */
  draw(given: Pick<Bundle, "sender" | "names" | "bytes">): SampledBundle {
    const bundle: Bundle = { ...given, isAppended: undefined, seen: 0 };
    return {
      parts: partsOf(this.#bundles.push(bundle) - 1, bundle),
      noteResult({ isAppended }) {
        bundle.isAppended = isAppended;
      },
    };
  }

  /** Describes what is wrong with an entry that the follower of `name` has yielded. */
  see(name: string, { index, sender, data, bundleHash }: NamespaceEntry): string | undefined {
    const [number = -1, at = -1] = new TextDecoder().decode(data.subarray(0, 24)).split(" ").map(Number);
    const bundle = this.#bundles[number];
    const parts = bundle === undefined ? [] : partsOf(number, bundle);
    const part = parts[at];
    const what = `entry ${index} of "${name}"`;
    if (bundle?.sender !== sender || part?.name !== name || !bytesEqual(part.data, data)) return `${what} was never sent there`;
    if (bundleHash !== modelBundleHash(parts)) return `${what} names another bundle than its own`;
    if ((bundle.seen & (1 << at)) !== 0) return `${what} repeats an earlier one`;
    bundle.seen |= 1 << at;
    this.entries++;
    return undefined;
  }

  /** Bundles with the result `ok` that followers have not seen whole. */
  get missing(): number {
    return this.#count((bundle) => bundle.isAppended === true && !isWhole(bundle));
  }

  /** Bundles of which followers have seen some parts, but not all. */
  get split(): number {
    return this.#count((bundle) => bundle.seen !== 0 && !isWhole(bundle));
  }

  /** Bundles that failed, and of which a follower has seen a part. */
  get failedButSeen(): number {
    return this.#count((bundle) => bundle.isAppended === false && bundle.seen !== 0);
  }

  #count(matches: (bundle: Bundle) => boolean): number {
    return this.#bundles.reduce((sum, bundle) => sum + Number(matches(bundle)), 0);
  }
}
