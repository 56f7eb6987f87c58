/** ZK1: `derivationOf` each circuit and its key. pin_keys.ts writes it when it derives the keys. */

export const DERIVATIONS = {
  full1: "36533d060c70a4d175e131db1200b6f08aa86ce8f0762b72fd70b7fe96307bf2",
  small1: "96e27cc6b5c03cf5506be3c2ab5c3bb6ac3e67b3fe4a86d74376e30111af0e3e",
  full2: "86b4dbb8a08a9bd98c5dc0fdfea9f75271d2b61d8d0b82911d36b66ea890e603",
  small2: "31a5cc8db6b72f60b164125cefb262600d6abf86c95370203a7ab61ff7eeab58",
};
