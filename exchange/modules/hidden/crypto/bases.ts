/** The fixed points of hidden accounts: G and Ḡ of sealing, and B, the base of amounts. Nobody knows a relation between them. */

import { sha512 } from "@noble/hashes/sha2.js";
import { SEALING_TAGS, uint32Bytes } from "../../../../crypto/sealing/transcript.ts";
import { asciiBytes, concatBytes, fromHex } from "../../../../types/bytes.ts";
import { decodePoint, type Point, pointFromHash } from "./points.ts";

export interface Bases {
  readonly first: Point;
  readonly second: Point;
  readonly amount: Point;
}

let derived: Bases | undefined;

export function bases(): Bases {
  derived ??= {
    first: decodePoint(fromHex("e2f2ae0a6abc4e71a884a961c500515f58e30b6aa582dd8db6a65945e08d2d76")) as Point,
    second: pointOfTag(SEALING_TAGS.generator),
    amount: pointOfTag(asciiBytes("sealstone/hidden/1/amount")),
  };
  return derived;
}

const pointOfTag = (tag: Uint8Array): Point => pointFromHash(sha512(concatBytes([uint32Bytes(tag.length), tag])));
