/** RV5, RV6: what releases have fixed. A plan signs declarations and no code, so nothing else would show that a released revision has
 *  changed. Never edit an entry here: a release only adds some. */

import t from "tap";
import { sha256 } from "../../../crypto/hashes.ts";
import { declarationHashOf } from "../../../crypto/table_proof.ts";
import { withAllVersions } from "../../../ledger/upgrades/known_modules.ts";
import { MODULES } from "../../../test/support/modules.ts";
import { toHex } from "../../../types/bytes.ts";
import { declaredWeightsOf } from "../../../types/fees/gas.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { declarationToJson } from "../../../types/modules/declaration_json.ts";
import { rowRuleOf } from "../../../types/modules/rows.ts";
import { CHANGES, changesOf, LATEST_REVISION, openAt } from "../../../types/revisions.ts";
import { t as field } from "../../../types/schema/index.ts";

/** By revision, the changes that it adds. */
const RELEASED_REVISIONS = [
  [],
  [
    "skipsWithoutAll",
    "ordinaryRuns",
    "pricedWork",
    "rowDeposits",
    "listedProofs",
    "privatePlaces",
    "dividendsAskModules",
    "emergencyKeysPinned",
    "boundedRollupState",
    "admittedDeployers",
    "pricedBridgeQueues",
    "recentBridgeHeaders",
    "urgentDeadlines",
    "pricedBlobSpace",
    "keylessFundsReturn",
    "boundedTrading",
    "evictsAcrossMarkets",
    "weightedMidpoint",
    "salesWithoutContracts",
    "displacedBuilders",
    "holdingFees",
    "marginForEveryMove",
    "fillsKeepInitial",
    "oneOpenInterest",
    "overdueTakeovers",
    "staleSeriesLiquidate",
    "partialBackstops",
    "growingDiscount",
    "liquidationTurns",
    "profitWaits",
    "restedFunding",
    "rankedDeleveraging",
    "collateralBeyondCap",
    "visiblePoolLosses",
    "slowTakeovers",
    "hiddenNeedsKey",
    "headersAfterSealed",
    "restingTriggers",
    "cancelAfterTime",
    "reductionsKeepPriority",
    "derivativeFeeTiers",
    "checksWithoutRebates",
  ],
  [
    "answeredAbsence",
    "freeVoucherNumbers",
    "largestOffersEnd",
    "recordsAfterHooks",
    "timersCountAsHooks",
    "pricedOrders",
    "spotGrace",
    "ordersByEquity",
    "exposedFunding",
    "gradualBasis",
    "gradualVolatilities",
    "staleOptionsLiquidate",
    "optionsCountByPremium",
    "displacedAtLowPrice",
    "hedgesOffsetLosses",
    "offsetsFade",
    "positionsKeepMargin",
    "gradualHaircuts",
    "loweredCapKeepsValue",
    "volumeUpToForward",
    "prepaidRemovals",
    "farJumpsWait",
    "boundedLiquidations",
    "everyPositionLiquidates",
    "everyAccountLiquidates",
    "coarseTicksOnlyReduce",
    "loweredCapKeepsRate",
    "reduceOnlyEnds",
    "midpointBeatsBook",
    "screenedLiquidations",
    "uncrossedLadders",
    "exitsNearMark",
    "placesForLargeStops",
    "roomToClose",
  ],
  [
    "oneHeaderAfterSealed",
    "presentKeys",
    "quietBandStays",
    "segregatedMargin",
    "boundedPools",
    "countedPortfolios",
    "poolsEndAtFinalMark",
    "holdsWaitForPrices",
    "deadlinesOutlastHalts",
    "announcementsWaitForPrices",
    "urgentFreezes",
    "netBankruptcy",
    "repairsSpareModules",
  ],
  [
    "haltedPoolsAwaitSettlement",
    "bindingReservations",
    "admittedAssetsPinned",
    "dividendsInAnyAsset",
    "zeroLimitHoldsClaims",
    "everyFillCounts",
    "takeoversWithinLossLimit",
    "spotCyclesCount",
    "crossingMakersCount",
    "exitsWithoutSecondKey",
    "monitorsPinned",
    "requestedHeaders",
    "repaymentsRenewWeek",
    "lastingExpulsions",
    "loweredCapOutlastsTick",
    "issuerTotalsRestart",
  ],
  [
    "barriersWithoutBlocks",
    "headersAfterOpen",
    "keysAreNoPayees",
    "keyChangesEndAgents",
    "joinedCalls",
    "ownersAccept",
    "recordedVotes",
    "requestsAlwaysRun",
    "checkedPages",
    "namedReplacements",
    "stopsOutlastHalts",
    "pausesLastUntilThaw",
    "dividendsPerShare",
    "spotLimitsAtCost",
    "triggersStayNearMark",
    "paymentsAskedFor",
  ],
];

/** By revision, then by the modules' versions that came with it: `costsHashOf`. No costs count at revision 0. */
const RELEASED_COSTS = [
  {},
  {
    "markets 1": "0f38c43536e92a2d",
    "markets 2": "0f38c43536e92a2d",
    "members 1": "f94f16685642823d",
    "builders 1": "6457bb012f05b596",
    "symbols 1": "22d65f59768b0539",
    "venue 1": "bf604dfe5e5f6d23",
    "oracles 1": "bb14b41003bfff6e",
    "margin 1": "e6f5aebdbc5220b2",
    "options 1": "7894834f812c773a",
    "lending 1": "2212bcd41f023817",
    "guards 1": "75465dcb9373c48f",
    "rent 1": "aec8b9feaa37ed26",
    "fees 1": "8e504dd5ef226cb1",
    "settlement 1": "7a8b65aa2c1fdabe",
    "namespaces 1": "45dada6bd0a7ffe0",
    "statements 1": "fac41d6fc82a400f",
    "bridges 1": "b310514e05fee375",
    "blobs 1": "ade662d614998d13",
    "shards 1": "0f1ea113d801fec7",
    "programs 1": "b99b60c30d7f8579",
    "channels 1": "0a431fa69d82bc50",
    "rollups 1": "688f7b921167e751",
    "validity 1": "2463667d9f6f57f0",
    "validity 2": "502a23de789a127a",
    "hidden 1": "c3dccc29fecb2f8c",
    "hidden 2": "52b1de9305d59c1f",
    "custody 1": "63d068b7d32fc86b",
    "fastFinality 1": "25c6f62f35b91cb4",
    "revision 1": "18f70fcd85296a0e",
  },
  {
    "venue 2": "18311800ae612160",
    "oracles 2": "f18c309caa78a96e",
    "margin 2": "85022bc7d850b23c",
    "options 2": "7894834f812c773a",
    "lending 2": "2212bcd41f023817",
    "blobs 2": "a28480e807c57bc4",
    "rollups 2": "97328809801adfe2",
    "validity 3": "e3746ef4e6220b86",
    "custody 2": "e6e0d8bf64944395",
    "rekey 1": "5bc3f0012b9b461d",
    "revision 2": "18f70fcd85296a0e",
  },
  {
    "margin 3": "5ab1eebefafcbb5c",
    "options 3": "7866b25f5c7b4f07",
    "blobs 3": "fd3f142a8b78450f",
    "channels 2": "6120634a2b6e1791",
    "custody 3": "a23ebb03f8bd6cfb",
    "revision 3": "18f70fcd85296a0e",
  },
  {
    "margin 4": "0c8312553f49f353",
    "guards 2": "8abfddb54e64ecc3",
    "revision 4": "18f70fcd85296a0e",
  },
  {
    "margin 5": "662da4c9bd6d541a",
    "settlement 2": "7a8b65aa2c1fdabe",
    "consortium 1": "8bc8485c997eac7d",
    "revision 5": "18f70fcd85296a0e",
  },
];

/** No release has it, so its changes, costs and declaration may still change. A release moves it into the other three lists. */
const OPEN_REVISION = 6;

/** By module and version. */
const RELEASED_DECLARATIONS = {
  "markets 1": "4fc6dc56782f2fbf366aefc9a8f5b06bdaa6333225603652054e425b1fb3d7b2",
  "markets 2": "643070562fd752281d7e62255848bceff7e97280a6e8896694ed810cbed236b2",
  "members 1": "67adaa662f0ddaa917183f29d9cf6cdcde4d261b42ad727aeca8f2e28a8c478f",
  "builders 1": "c78e85ebe12d790b6bed1fb6acc311ad9e7cc04f1c5b607e42958836d45fb7f2",
  "symbols 1": "45bc5232f454dfad216df0f13823f0506d1e8db03794d2cbbc67967379044fb7",
  "venue 1": "b73523b2c52a76a0fccc9c2c4accb31327251dbd405b57b1382e2a7dad594782",
  "oracles 1": "aa666e9ef171986d2058c18eb24b4c31a85d7720c075351efd1f9c0bd3b583c7",
  "margin 1": "491a6b9bf28f308c915d663527a2b1dfe2536198f2d95dedb476f629baae5feb",
  "options 1": "aa3cb05d6a4ada24cae2d8ec7e0f484f549a85c12887ba8033650d3089797064",
  "lending 1": "44534b5f0ba9c0a74cd7f163461f360ba194ae6350a652fe475acfe038b27cfa",
  "guards 1": "29bab320edde86fb76ede4d428c80fa89ed4010f1e1d76cfc4a85a01134a2d49",
  "rent 1": "65ea7454882f1083006e88ea6eb4314709c16d6e66eab5d53a4fc1e0f1a0ca2e",
  "fees 1": "0cdce5f8524be50eaef0fd29a303e38b63ff5f33d2770c9191ca4cc1730a1efe",
  "settlement 1": "a0bb88bad691c6043ff7f287354cef7cab6a3f1064b58c24ab0cc73a97b963ea",
  "namespaces 1": "73b8b4893ab6894de42076cc24dcd1e99b0c007cd329230a9d57a92489b8d207",
  "statements 1": "dc2ae202b986081102db6d538d0e0964925bf429b4e786cc5c173517d4cd8e9f",
  "bridges 1": "6b1e7b8f8855d3bb68011376b778ffd810432c3ac0a1272f8ab1fa883210f677",
  "blobs 1": "453e545979a63766bd8026fd05ebd3c87821c1e6e76002190990aa7b921f0e6b",
  "shards 1": "d701f80787ac10b34666154c9ae6e788f180c09ee61666f7b009c828de4ca95d",
  "programs 1": "be99f8fea3d3a5eba3b31ec9cb8e2b9d2fb178f9e6c9e9f2e8886cb28b3c0052",
  "channels 1": "4766ceef9139c7a47c8c582162783aea5d8557d077b9c49e8f767665cfd68308",
  "rollups 1": "d6ce35dd4d2206eef9f01bfb33e1f6eabc6fbc2e5e4ccc196efc7717bc872214",
  "validity 1": "1996f4b1a612e286f28c66cb9cf56fd163e4090796cd45203b69fa6308998248",
  "hidden 1": "83088de805d5db0ad749a0bb1bb35d4eccaf0f6a2343e0750e1ce7ebba8e0678",
  "fastFinality 1": "fe6cfe46c02ea17e8783b317813e4056c5abcba6454862a632bc7c73fa196e91",
  "validity 2": "7115df6620cd5f26c325fd354f77412d63fed650d7ebab2012b82104d0f3370d",
  "hidden 2": "4b0163bf1ff31ddb4755774b417e7ca3b37cc017e6112843cf8903337a3cd55c",
  "custody 1": "5bf372e4a34907e23be9f66769bf647d2c39e9071f708c8b4891b98fadf6b49f",
  "revision 1": "75d81abc02233aa7939d8eeecaff96c4c03e79a3ad16adeb879f0f36030a2841",
  "venue 2": "7e11ecee5e70f03c20987ef1d5d7359d9a88a2f3cdad1d59823ddce66774f01d",
  "oracles 2": "f730a69bef7a9f3dad8028f9ed134c2c46e28386130048479428d90c9e1e0e3c",
  "margin 2": "48105997b60719ddf76d7c0454a410c5377e4aaa09f0571c1286b71cb113ec9e",
  "options 2": "9ab418e0752b783d9c5e56187d83875a18236d6b9212b0ce39a65938e2ae5574",
  "lending 2": "6504499ba95dcf6ebc683bde490aaab74e9443ce09f9ecc8cdf97f36bbcd5655",
  "blobs 2": "52cf4bbe247c848f640ca5866e533c27c01ec7a44bbd75797215652217f05a01",
  "rollups 2": "4fb7b13340a3857ae63f7c3361c2511e7170087b27ff8a44fb13074e957f1af5",
  "validity 3": "faf246938fb1d715be10db2bfefd693a41a8c60c2983ca22d9fb5b51fe6bee74",
  "custody 2": "ebb9f517fee66802b249a9285e47e41d8e083fd7cf4b937bd25dd7110b385437",
  "rekey 1": "1dc19172b97e737f9853bc9f3fdc3d7e3faa62c07f2e58cf2298fdb7b74208ce",
  "revision 2": "f8b69b4aebf279fccc810d58fb54f9c6fc6b887ab8b7fba7feba53809339a4a9",
  "margin 3": "454cdbedbde908cf2420adf46777071c1c3b5d638c4c31ae51c4800c7a77f25d",
  "options 3": "f20567d7b54e1dc5ef4af599232fb79cb31d5a8a08f6f427e4d5403a94d9acde",
  "blobs 3": "52b7f13b573d32fd1db7f4598c499ad897d1e915f6fcc52a1bfdcba4283d9b92",
  "channels 2": "6bc52a0ba775209e12c779dafbc7ce12b1c1fe6a187667cfbe2c6d002e1bddd0",
  "custody 3": "fc00dc226337a2a1ce84e8305e0dfa524e47e09f94e2bbea9874cba30330e389",
  "revision 3": "07a41b46ac33dfd387ced680af266b523d7857188f5054210f6ad62e73cb39f0",
  "margin 4": "c4e11cecca9b7172de2eff48f20f038adcedffca55fce2b26d6683cb52958fcf",
  "guards 2": "ef03bda727461aec5e91f2414c39a27f9fb83eb0231f5aa31bc1d586824814ba",
  "revision 4": "cb89e37a4de0b2509c044636bafcd015dbac352c458ac4da31df736cdced7f36",
  "margin 5": "d737f392bc8c92440ffff8fe866c46e4ffe82f9bbf0cb5cd1c25ba5a0cee6cdc",
  "settlement 2": "e8b4926bc97f292c15f734920f4e7154e82ffbcbccbd5432e98596973d0c94a7",
  "consortium 1": "e6c5019713f23d654d88243fedf2bf417c084d98ca3b603bae059e333ba5321a",
  "revision 5": "ff066f866198f070f93a04d5723b70038a3d685d489c95b6be77e74ada2f2938",
};

t.test("RV6: a released revision has the changes that it was released with", async (t) => {
  const inForce = (revision) => Object.keys(CHANGES).filter((name) => changesOf(revision)[name]);
  t.strictSame(
    RELEASED_REVISIONS.map((_, revision) => inForce(revision)),
    RELEASED_REVISIONS.map((_, revision) => RELEASED_REVISIONS.slice(0, revision + 1).flat()),
  );
  t.equal(RELEASED_REVISIONS.length, OPEN_REVISION, "every revision below the open one is pinned");
  t.ok(LATEST_REVISION <= OPEN_REVISION, "only one revision is open");
  t.strictSame(inForce(LATEST_REVISION), Object.keys(CHANGES));
});

t.test("RV2: every change names modules that exist, and is open for them until its revision", async (t) => {
  const names = ["kernel", ...MODULES.map(({ api }) => api.name)];
  t.strictSame(
    Object.values(CHANGES).flatMap(({ modules }) => modules.filter((name) => !names.includes(name))),
    [],
  );
  t.strictSame([openAt(0, names).length, openAt(LATEST_REVISION, names).length], [Object.keys(CHANGES).length, 0]);
});

t.test("RV5: every released declaration is still there, with its hash", async (t) => {
  const present = withAllVersions(MODULES).map(({ api }) => [`${api.name} ${api.version}`, declarationHashOf(api)]);
  t.hasStrict(Object.fromEntries(present), RELEASED_DECLARATIONS);
});

/** Covers all that results depend on outside the declaration's hash, with the defaults filled in. The kernel's gas is a part of each. */
function costsHashOf(api) {
  const rows = Object.values(api.tables).map((table) => rowRuleOf(api, table) ?? null);
  const costs = [declaredWeightsOf([api]), rows, api.costs.hookWork ?? null, api.costs.hasCache];
  const { furtherTables } = declarationToJson(api);
  if (furtherTables !== undefined) costs.push(furtherTables);
  return toHex(sha256(new TextEncoder().encode(JSON.stringify(costs)))).slice(0, 16);
}

t.test("RV6: the modules of a released revision have the gas and the rows that they were released with", async (t) => {
  const present = Object.fromEntries(withAllVersions(MODULES).map(({ api }) => [`${api.name} ${api.version}`, costsHashOf(api)]));
  t.equal(RELEASED_COSTS.length, OPEN_REVISION, "every revision below the open one is pinned", { present });
  for (const pinned of RELEASED_COSTS.slice(1)) t.hasStrict(present, pinned);
  t.hasOwnProps(Object.assign({}, ...RELEASED_COSTS), Object.keys(RELEASED_DECLARATIONS), "no module is left out");
});

t.test("RV6: each declared cost changes the pinned hash, and writing out a default does not", async (t) => {
  const base = {
    id: 200,
    name: "some",
    version: 1,
    operations: { add: {} },
    tables: { jars: { key: { id: field.u32 }, value: { a: field.u32 } } },
  };
  const hashOf = (costs) => costsHashOf(defineModule({ ...base, ...costs }));
  const changed = [
    {},
    { gas: { add: 9 } },
    { rows: { jars: "operator" } },
    { rows: { jars: { deposit: true, max: 9 } } },
    { hookWork: 9 },
    { hasCache: true },
  ];
  t.equal(new Set(changed.map(hashOf)).size, changed.length);
  t.equal(hashOf({ gas: { add: 128 }, rows: { jars: { deposit: true } } }), hashOf({}));
});
