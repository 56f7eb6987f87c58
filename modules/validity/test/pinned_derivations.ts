/** ZK1: `derivationOf` each shape and its key. pin_keys.ts writes it when it derives the keys. */

export const DERIVATIONS = {
  full: "36533d060c70a4d175e131db1200b6f08aa86ce8f0762b72fd70b7fe96307bf2",
  small: "96e27cc6b5c03cf5506be3c2ab5c3bb6ac3e67b3fe4a86d74376e30111af0e3e",
};
