/** What names the exchange's modules before they are imported (NM2). `test/node/modules/loader.test.ts` compares it with their
 *  declarations, and prints the hash of a version that has changed. */

import type { ModuleHead } from "../node/modules/entry.ts";
import { namespaces } from "./namespaces/api.ts";

export const markets: ModuleHead = {
  id: 1,
  name: "markets",
  version: 1,
  needs: [],
  hashes: {
    1: "4fc6dc56782f2fbf366aefc9a8f5b06bdaa6333225603652054e425b1fb3d7b2",
    2: "643070562fd752281d7e62255848bceff7e97280a6e8896694ed810cbed236b2",
  },
};

export const venue: ModuleHead = {
  id: 5,
  name: "venue",
  version: 2,
  needs: [markets],
  hashes: {
    1: "b73523b2c52a76a0fccc9c2c4accb31327251dbd405b57b1382e2a7dad594782",
    2: "7e11ecee5e70f03c20987ef1d5d7359d9a88a2f3cdad1d59823ddce66774f01d",
  },
};

export const oracles: ModuleHead = {
  id: 6,
  name: "oracles",
  version: 2,
  needs: [venue],
  hashes: {
    1: "aa666e9ef171986d2058c18eb24b4c31a85d7720c075351efd1f9c0bd3b583c7",
    2: "f730a69bef7a9f3dad8028f9ed134c2c46e28386130048479428d90c9e1e0e3c",
  },
};

export const margin: ModuleHead = {
  id: 7,
  name: "margin",
  version: 5,
  needs: [markets, venue, oracles],
  hashes: {
    1: "491a6b9bf28f308c915d663527a2b1dfe2536198f2d95dedb476f629baae5feb",
    2: "48105997b60719ddf76d7c0454a410c5377e4aaa09f0571c1286b71cb113ec9e",
    3: "454cdbedbde908cf2420adf46777071c1c3b5d638c4c31ae51c4800c7a77f25d",
    4: "c4e11cecca9b7172de2eff48f20f038adcedffca55fce2b26d6683cb52958fcf",
    5: "d737f392bc8c92440ffff8fe866c46e4ffe82f9bbf0cb5cd1c25ba5a0cee6cdc",
  },
};

export const options: ModuleHead = {
  id: 8,
  name: "options",
  version: 3,
  needs: [markets, venue, oracles, margin],
  hashes: {
    1: "aa3cb05d6a4ada24cae2d8ec7e0f484f549a85c12887ba8033650d3089797064",
    2: "9ab418e0752b783d9c5e56187d83875a18236d6b9212b0ce39a65938e2ae5574",
    3: "f20567d7b54e1dc5ef4af599232fb79cb31d5a8a08f6f427e4d5403a94d9acde",
  },
};

export const lending: ModuleHead = {
  id: 9,
  name: "lending",
  version: 2,
  needs: [markets, venue, oracles, margin],
  hashes: {
    1: "44534b5f0ba9c0a74cd7f163461f360ba194ae6350a652fe475acfe038b27cfa",
    2: "6504499ba95dcf6ebc683bde490aaab74e9443ce09f9ecc8cdf97f36bbcd5655",
  },
};

export const guards: ModuleHead = {
  id: 11,
  name: "guards",
  version: 2,
  needs: [markets, margin],
  hashes: {
    1: "29bab320edde86fb76ede4d428c80fa89ed4010f1e1d76cfc4a85a01134a2d49",
    2: "ef03bda727461aec5e91f2414c39a27f9fb83eb0231f5aa31bc1d586824814ba",
  },
};

export const settlement: ModuleHead = {
  id: 10,
  name: "settlement",
  version: 2,
  needs: [markets],
  hashes: {
    1: "a0bb88bad691c6043ff7f287354cef7cab6a3f1064b58c24ab0cc73a97b963ea",
    2: "e8b4926bc97f292c15f734920f4e7154e82ffbcbccbd5432e98596973d0c94a7",
  },
};

export const statements: ModuleHead = {
  id: 15,
  name: "statements",
  version: 1,
  needs: [],
  hashes: {
    1: "dc2ae202b986081102db6d538d0e0964925bf429b4e786cc5c173517d4cd8e9f",
  },
};

export const bridges: ModuleHead = {
  id: 16,
  name: "bridges",
  version: 1,
  needs: [markets, venue],
  hashes: {
    1: "6b1e7b8f8855d3bb68011376b778ffd810432c3ac0a1272f8ab1fa883210f677",
  },
};

export const blobs: ModuleHead = {
  id: 17,
  name: "blobs",
  version: 3,
  needs: [namespaces],
  hashes: {
    1: "453e545979a63766bd8026fd05ebd3c87821c1e6e76002190990aa7b921f0e6b",
    2: "52cf4bbe247c848f640ca5866e533c27c01ec7a44bbd75797215652217f05a01",
    3: "52b7f13b573d32fd1db7f4598c499ad897d1e915f6fcc52a1bfdcba4283d9b92",
  },
};

export const shards: ModuleHead = {
  id: 18,
  name: "shards",
  version: 1,
  needs: [markets],
  hashes: {
    1: "d701f80787ac10b34666154c9ae6e788f180c09ee61666f7b009c828de4ca95d",
  },
};

export const programs: ModuleHead = {
  id: 19,
  name: "programs",
  version: 1,
  needs: [],
  hashes: {
    1: "be99f8fea3d3a5eba3b31ec9cb8e2b9d2fb178f9e6c9e9f2e8886cb28b3c0052",
  },
};

export const channels: ModuleHead = {
  id: 20,
  name: "channels",
  version: 2,
  needs: [],
  hashes: {
    1: "4766ceef9139c7a47c8c582162783aea5d8557d077b9c49e8f767665cfd68308",
    2: "6bc52a0ba775209e12c779dafbc7ce12b1c1fe6a187667cfbe2c6d002e1bddd0",
  },
};

export const rollups: ModuleHead = {
  id: 21,
  name: "rollups",
  version: 2,
  needs: [programs],
  hashes: {
    1: "d6ce35dd4d2206eef9f01bfb33e1f6eabc6fbc2e5e4ccc196efc7717bc872214",
    2: "4fb7b13340a3857ae63f7c3361c2511e7170087b27ff8a44fb13074e957f1af5",
  },
};

export const validityV1: ModuleHead = {
  id: 22,
  name: "validity",
  version: 1,
  needs: [venue],
  hashes: {
    1: "1996f4b1a612e286f28c66cb9cf56fd163e4090796cd45203b69fa6308998248",
  },
};

export const validity: ModuleHead = {
  id: 22,
  name: "validity",
  version: 3,
  needs: [venue],
  hashes: {
    2: "7115df6620cd5f26c325fd354f77412d63fed650d7ebab2012b82104d0f3370d",
    3: "faf246938fb1d715be10db2bfefd693a41a8c60c2983ca22d9fb5b51fe6bee74",
  },
};

export const hiddenV1: ModuleHead = {
  id: 23,
  name: "hidden",
  version: 1,
  needs: [markets, venue, margin],
  hashes: {
    1: "83088de805d5db0ad749a0bb1bb35d4eccaf0f6a2343e0750e1ce7ebba8e0678",
  },
};

export const hidden: ModuleHead = {
  id: 23,
  name: "hidden",
  version: 2,
  needs: [markets, venue, margin, oracles],
  hashes: {
    2: "4b0163bf1ff31ddb4755774b417e7ca3b37cc017e6112843cf8903337a3cd55c",
  },
};

export const custody: ModuleHead = {
  id: 26,
  name: "custody",
  version: 3,
  needs: [],
  hashes: {
    1: "5bf372e4a34907e23be9f66769bf647d2c39e9071f708c8b4891b98fadf6b49f",
    2: "ebb9f517fee66802b249a9285e47e41d8e083fd7cf4b937bd25dd7110b385437",
    3: "fc00dc226337a2a1ce84e8305e0dfa524e47e09f94e2bbea9874cba30330e389",
  },
};
