/** Numbers as little-endian bytes and hex, as proofs and tables hold them. */

import { fromHex, toHex } from "../../../../types/bytes.ts";
import { ELEMENT_BYTES, MODULUS } from "./shapes.ts";

export const numberOfBytes = (bytes: Uint8Array): bigint => BigInt(`0x0${toHex(Uint8Array.from(bytes).reverse())}`);

/** The number must be from 0 to 2^256 − 1. */
export const bytesOfElement = (element: bigint): Uint8Array => fromHex(element.toString(16).padStart(2 * ELEMENT_BYTES, "0")).reverse();

export const elementOfHex = (hex: string): bigint => numberOfBytes(fromHex(hex));
export const hexOfElement = (element: bigint): string => toHex(bytesOfElement(element));

/** Whether the hex is the one spelling of an element of the circuit's field. */
export const isElement = (hex: string): boolean => elementOfHex(hex) < MODULUS;

export const reduce = (value: bigint): bigint => ((value % MODULUS) + MODULUS) % MODULUS;

export const ZERO_HEX = "0".repeat(2 * ELEMENT_BYTES);
