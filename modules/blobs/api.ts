/** The declaration of the blobs module: data that validators store in pieces (SPEC.md). DA2 announces a blob and DA3 certifies it. Its
 *  coding (DA1, DA4), samples (DA5) and runs (DA6) are in crypto/blobs/. */

export { blobs } from "../../types/blobs/blobs.ts";
