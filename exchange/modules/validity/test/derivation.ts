/** ZK1: ties a verification key to the constraints that it was derived from, since deriving the full one takes most of a minute. */

import { createHash } from "node:crypto";
import { type Arithmetic, constrain, inputCountOf, secretCountOf } from "../crypto/circuit.ts";
import { O1JS_VERSION } from "../node/kimchi/library.ts";
import { type Circuit, SHAPES } from "../wire/shapes.ts";

/** The hash of the key, the library's version, the shape, and each operation of the circuit with its operands. */
export function derivationOf(circuit: Circuit, key: Uint8Array): string {
  const shape = SHAPES[circuit.shape];
  const hash = createHash("sha256").update(key).update(`${O1JS_VERSION} ${shape.rowsLog2}\n`);
  let variables = 0;
  const record = (operation: string, ...operands: readonly unknown[]): number => {
    hash.update(`${operation} ${operands.join()}\n`);
    return variables++;
  };
  const hashPair = (...operands: readonly unknown[]) => [record("hashPair", ...operands), record("second")];
  const get = (_: object, operation: string) => (operation === "hashPair" ? hashPair : record.bind(undefined, operation));
  const field = new Proxy({}, { get }) as Arithmetic<number>;
  const declare = (kind: string, length: number): number[] => Array.from({ length }, () => record(kind));
  constrain(field, circuit, { inputs: declare("input", inputCountOf(circuit)), secrets: declare("secret", secretCountOf(shape)) });
  return hash.digest("hex");
}
