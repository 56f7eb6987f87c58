/** ZK1: ties a verification key to the constraints that it was derived from, since deriving the full one takes most of a minute. */

import { createHash } from "node:crypto";
import { type Arithmetic, constrain, inputCountOf, secretCountOf } from "../../../crypto/validity/circuit.ts";
import { SHAPES, type ShapeName } from "../../../types/validity/shapes.ts";
import { O1JS_VERSION } from "../node/kimchi/library.ts";

/** The hash of the key, the library's version, the shape, and each operation of the circuit with its operands. */
export function derivationOf(name: ShapeName, key: Uint8Array): string {
  const shape = SHAPES[name];
  const hash = createHash("sha256").update(key).update(`${O1JS_VERSION} ${shape.rowsLog2}\n`);
  let variables = 0;
  const record = (operation: string, ...operands: readonly unknown[]): number => {
    hash.update(`${operation} ${operands.join()}\n`);
    return variables++;
  };
  const field = new Proxy({}, { get: (_, operation: string) => record.bind(undefined, operation) }) as Arithmetic<number>;
  const declare = (kind: string, length: number): number[] => Array.from({ length }, () => record(kind));
  constrain(field, shape, { inputs: declare("input", inputCountOf(shape)), secrets: declare("secret", secretCountOf(shape)) });
  return hash.digest("hex");
}
