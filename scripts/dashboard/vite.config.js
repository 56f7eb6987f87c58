/** Build settings that keep the page small; node/dashboard/files.ts gives the others. Some packages have a smaller stand-in, and some parts are left out. */

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { withEmptyClasses, withoutUnnamedMethods } from "./unused_methods.js";

const fileOf = (path) => fileURLToPath(new URL(path, import.meta.url));

/** Codecs use SSZ to write and read bytes, and never its Merkle trees or its views of them. What its types need of these when they are made stays. */
const withoutTrees = {
  name: "without-trees",
  load(id) {
    const isTree = /@chainsafe\/(persistent-merkle-tree\/lib\/(?!index|gindex)|ssz\/lib\/view(DU)?\/(?!container\.js|abstract\.js))/.test(
      id,
    );
    return isTree ? "export {};" : undefined;
  },
  /** Removes the methods of SSZ's types that work on trees, views or JSON. A bundler never removes a method by itself. The Buffer that
   *  list types keep for Merkle roots goes too: chunks run in another order than the sources, so client/lent_buffer.ts can come too late. */
  transform(code, id) {
    if (!id.includes("@chainsafe/ssz/lib/type/")) return undefined;
    return code
      .replace(/^ {4}mixInLengthBuffer = .*\n/m, "")
      .replace(/^ {4}(tree_\w+|(get|commit|cacheOf)View(DU)?|(from|to)Json)\(.*\{\n( {5}.*\n)* {4}\}\n/gm, "");
  },
  /** Whatever else is missing ends the build. */
  onLog(_level, { code, message }) {
    if (code !== "SHIMMED_EXPORT") return true;
    if (/in module ".*@chainsafe\/(persistent-merkle-tree|ssz\/lib\/view)/.test(message)) return false;
    throw new Error(message);
  },
};

/** The overview draws only lines. uPlot's bars, splines and other helpers are properties of its constructor, which keeps them in a bundle. */
const withoutPlotHelpers = {
  name: "without-plot-helpers",
  transform: (code, id) => (id.endsWith("/uPlot.esm.js") ? code.replace(/^uPlot\.assign = [\s\S]*(?=^export )/m, "") : undefined),
};

/** Texts that mark the chart library's classes for the logo, for the bar between panes, and for merging candles. The candle chart shows
 *  the attribution as text, has one pane, and leaves `enableConflation` off. */
const IDLE_CHART_CLASSES = ["tv-attr-logo", "row-resize", "priceValues:"];

/** One file uses the chart library, and needs few of its methods. */
const withoutChartMethods = {
  name: "without-chart-methods",
  transform(whole, id) {
    if (!id.includes("/lightweight-charts/")) return undefined;
    const code = withEmptyClasses({ code: whole, program: this.parse(whole), marks: IDLE_CHART_CLASSES });
    const callers = readFileSync(fileOf("../../exchange/modules/markets/panel/candle_chart.ts"), "utf8");
    return withoutUnnamedMethods({ code, program: this.parse(code), callers });
  },
};

const WORKER_URL = 'new URL("./worker.ts", import.meta.url)';

/** Vite would build the worker by itself. As a chunk of the page's build it shares the schemas and the route declarations with the page. */
const workerAsChunk = (folder) => ({
  name: "worker-as-chunk",
  enforce: "pre",
  transform(code) {
    if (!code.includes(WORKER_URL)) return undefined;
    const chunk = this.emitFile({ type: "chunk", id: fileOf(`${folder}/worker.ts`), name: "worker" });
    return code.replace(WORKER_URL, `import.meta.ROLLUP_FILE_URL_${chunk}`);
  },
});

/** Only a node uses the descriptions and error texts of route declarations. */
const withoutDescriptions = {
  name: "without-descriptions",
  enforce: "pre",
  transform(code, id) {
    if (
      !/\/(types\/(rpc\/\w+|\w+\/(history_)?routes|markets\/(pretrade_route|order_work|terms_proof)|fees\/(forecast|gas_route)|modules\/declaration_json)|wire\/((history_)?routes|query_outputs))\.ts$/.test(
        id,
      )
    )
      return undefined;
    return code
      .replace(/\.(describe|named)\(\s*("[^"\\]*"|'[^'\\]*'),?\s*\)/g, "")
      .replace(/\b(summary|description|advice|error|notFound|busy): "[^"\\]*"/g, '$1: ""');
  },
};

/** Building a schema has no side effect. A bundler that does not know this keeps the parts of every unused route. */
const withoutUnusedSchemas = {
  name: "without-unused-schemas",
  enforce: "pre",
  transform: (code, id) =>
    /\/(types|modules\/\w+\/wire)\/.*\.ts$/.test(id) && /^import .*\bt\b.*\/schema\/index\.ts";$/m.test(code)
      ? code.replace(/(?<![\w.]|function )(t\s*\.\w+|parameter|accountParameter|pageSize|extensible)\(/g, "/* @__PURE__ */ $&")
      : undefined,
};

/** These files only build schemas, declarations and caches, partly through helpers that the bundler cannot see through. A page that uses
 *  none of a file's exports loads none of it. */
const withoutUnusedFiles = {
  name: "without-unused-files",
  transform: (_code, id) =>
    /\/(client\/(bundle_answers|open_accounts|testnet|modules\/(versions|deposits|payments))|types\/(rpc\/(bundles|deposits|faucet)|fees\/forecast|shards\/(shards|routes))|hidden\/client\/offers|(programs|options)\/api|margin\/client\/views)\.ts$/.test(
      id,
    )
      ? { moduleSideEffects: false }
      : undefined,
};

const stripped = (errors) => errors.replace(/^( +\w+):\s+["`](.*\+\n)*.*["`],$/gm, '$1: "Not shown.",');
const withoutErrorHints = (declaration) => declaration.replace(/^ {2}errors: \{\n( {4}.*\n)+/m, stripped);

/** The page has its own words for the errors of margin and the markets (LG14), and sends no plan and no operation of the other four
 *  modules. A declaration's hash does not cover the hints. */
const withoutHints = {
  name: "without-advice",
  enforce: "pre",
  transform(code, id) {
    if (id.endsWith("/modules/margin/wire/errors.ts")) return stripped(code);
    if (id.endsWith("/client/markets/context.ts"))
      return code.replace(/\.\.\.MARKET_CODE_DESCRIPTIONS\[.*?\]/, 'meaning: name, advice: "Not shown."');
    if (id.endsWith("/types/modules/result_codes.ts")) return code.replace(/^export const PLAN_HINTS.*\n( {2}.*\n)+/m, stripped);
    if (!/\/(types\/(venue\/venue|assets\/symbols)|modules\/(oracles|options)\/api)\.ts$/.test(id)) return undefined;
    return withoutErrorHints(code);
  },
};

/** The pages have their own words for the kernel's result codes, and a transaction's page shows the node's advice. */
const withoutCodeDescriptions = {
  name: "without-code-descriptions",
  enforce: "pre",
  transform: (code, id) =>
    /\/types\/(transactions\/result_codes|markets\/codes)\.ts$/.test(id)
      ? code.replace(/\bdescribe\(\s*(["'`]).*?\1,\s*(["'`]).*?\2(?=[,)])/g, '/* @__PURE__ */ describe("", ""')
      : undefined,
};

/** A page refuses a node's declaration that has a mistake, and names its place. The advice is for the author, who gets it at load. */
const withoutMistakeAdvice = {
  name: "without-mistake-advice",
  transform(code, id) {
    if (!id.endsWith("/types/modules/declaration_check.ts")) return undefined;
    const messagesIn = (node) => {
      if (node?.type === "CallExpression" && node.callee.name === "report") return [node.arguments[1]];
      return typeof node === "object" && node !== null ? Object.values(node).flatMap(messagesIn) : [];
    };
    const lastFirst = messagesIn(this.parse(code)).sort((left, right) => right.start - left.start);
    return lastFirst.reduce((rest, { start, end }) => `${rest.slice(0, start)}"invalid"${rest.slice(end)}`, code);
  },
};

/** Only the ledger applies a module's rules for rows, and a declaration's hash does not cover them. */
const withoutRowRules = {
  name: "without-row-rules",
  enforce: "pre",
  transform: (code, id) =>
    /\/modules\/\w+\/(api|wire\/first_version)\.ts$/.test(id) ? code.replace(/^ {2}rows: \{\n( {4}.*\n)+ {2}\},\n/m, "") : undefined,
};

/** Only nodes and commands say what stays open at an earlier revision. */
const withoutRevisionWarnings = {
  name: "without-revision-warnings",
  enforce: "pre",
  transform: (code, id) =>
    /\/types\/revision(s|_\d+_changes)\.ts$/.test(id) ? code.replace(/^ {4}(modules|without):.*\n( {6}.*\n)*/gm, "") : undefined,
};

/** Asserts at the top level of a file compare constants. Every node and test runs them, and in the page they would only keep unused codecs. */
const withoutConstantChecks = {
  name: "without-constant-checks",
  enforce: "pre",
  transform: (code, id) =>
    /\/(types\/.*|modules\/\w+\/(api|wire\/.*))\.ts$/.test(id) ? code.replace(/^assert\((.*|\n( .*\n)+)\);$/gm, "") : undefined,
};

/** Pages name markets by number, and take prices and balances from their subscriptions. So they need no read before an order (CL47).
 *  Nor do they quote, join orders, or read history through a client. */
const withoutPretrade = {
  name: "without-pretrade",
  enforce: "pre",
  transform(code, id) {
    // Only hidden pools use this context, to prove a listing.
    if (id.endsWith("/modules/margin/client/context.ts"))
      return code.replace(/^ {2}(override )?(async )?(?!constructor)#?\w+\([\s\S]*?\n {2}\}\n|^ {2}readonly entries .*\n/gm, "");
    if (id.endsWith("/client/sender.ts")) return code.replace("createOrderGas(rpc, account.id)", "() => 0");
    if (!id.endsWith("/client/markets/context.ts")) return undefined;
    return code
      .replace(
        /^ {2}(async )?(bestPrices|readForOrder|#listedMarket|#readPretrade|#renewCatalog|#checkCatalog|currentCatalog|lookUpPast|\w+Number)[(<][\s\S]*?\n {2}\}\n/gm,
        "",
      )
      .replace(/^ {2}async prepareLookUp\([\s\S]*?\n {2}\}\n/m, "async prepareLookUp() {}\n")
      .replace(/^( {2}async lookUpMarket\(.*\n)[\s\S]*?\n {2}\}\n/m, "$1return this.lookUp(find, how);}\n")
      .replace(/^ {2}readonly #askPretrade .*\n/m, "");
  },
};

/** A page retries no rejected transaction. It tells its user that the transaction may still happen (CL17). */
const withoutSettling = {
  name: "without-settling",
  enforce: "pre",
  transform: (code, id) =>
    id.endsWith("/client/modules/send.ts")
      ? code.replace(/const settles = .*;/, "const settles = false;").replace('import("./rejection.ts")', "undefined")
      : undefined,
};

/** A browser decides by itself which addresses bypass its proxy (CL53). */
const withoutProxyBypass = {
  name: "without-proxy-bypass",
  enforce: "pre",
  transform: (code, id) => (id.endsWith("/client/loopback.ts") ? code.replaceAll("directTo(url)", "undefined") : undefined),
};

/** A bundler keeps every method of a client. The dashboard's clients neither call these nor join calls, and their options are
 *  checked by the compiler. */
const withoutUnusedMethods = {
  name: "without-unused-methods",
  enforce: "pre",
  transform(code, id) {
    if (id.endsWith("/modules/hidden/client/index.ts"))
      return code
        .replace(/^ {6}(show|accountDeposit|close|offer|deal|keep|open): .*\n/gm, "")
        .replace(/^ {6}(async )?retire\b.*\n( {7}.*\n)+ {6}\},\n/m, "");
    if (id.endsWith("/types/rent/rent.ts")) return withoutErrorHints(code);
    if (id.endsWith("/client/rpc.ts"))
      return code.replace(/^ {4}(forecast|submitBundle|bundle|builder): .*\n(( {6}.*\n)+ {4}\},\n)?/gm, "");
    if (id.endsWith("/client/modules/send.ts"))
      return code
        .replace(/^ {2}(for \(const name of \["sealed"|if \(join !== false).*\n.*\n/gm, "")
        .replace("resume, hasSent,", "resume,")
        .replace("createReplies(session, shares.resume)", "{ resume: shares.resume, use() {} }")
        .replace("!rest.parts.some(declaresReply)", "true")
        .replace("createShares(single)", "{ resume: single.resume, resultOf: (given, follow) => follow(given) }")
        .replace(/createJoinedCalls\(\{.*\}\)/, "single.send");
    if (id.endsWith("/client/modules/reads.ts")) return code.replace("if (!prove)", "if (true)");
    // A person's calls come after pauses, so only orders use what is remembered (CL65).
    if (id.endsWith("/client/sender.ts"))
      return code
        .replace(/const isCounted = .*;/, "const isCounted = isOrder;")
        .replace(/const sharesGas = .*;/, "const sharesGas = false;")
        .replace("debitOf(operations, genesis.parameters)", "0n")
        .replace("quotesParts(quote)", "false");
    if (id.endsWith("/client/sender_state.ts")) return code.replace(/^ {4}recallIfBusy\(asset\) \{\n( {6}.*\n)+ {4}\},\n/m, "");
    if (id.endsWith("/client/joining.ts")) return code.replace("if (canPart !== true) return bySlots;", "return bySlots;");
    if (id.endsWith("/client/modules/turns.ts")) return code.replace("session === undefined || !isJoining(session.options)", "true");
    if (!id.endsWith("/client/modules/client.ts")) return undefined;
    return code
      .replace(
        /^ {4}(pay|balance|deposits|cold|revive|barrier|watch|faucet): .*\n|^ {2}const (barrier|beforeProof|byTransaction)\b.*\n/gm,
        "",
      )
      .replace("createSession(options, beforeProof)", "createSession(options)")
      .replace(", paidUntilMs: createPayeeMemory()", "");
  },
};

/** Pages that are loaded on demand share components, and those become a chunk of their own. */
const isLazy = ({ isDynamicEntry, moduleIds }) => isDynamicEntry || moduleIds.some((id) => /\/panel\/(?!index)\w+\.tsx$/.test(id));

/** Left alone, the bundler makes a chunk for each combination of pages that shares code, and many small files compress badly. What every
 *  visitor loads is therefore put into three: what the page imports, what the worker imports, and what both do. */
function firstLoadChunkOf(id, context, folder) {
  const isImportedBy = (entry, importersOf) => {
    const reached = new Set([id]);
    // The loop also visits what it adds.
    for (const each of reached) for (const importer of importersOf(context.getModuleInfo(each))) reached.add(importer);
    return id !== fileOf(entry) && reached.has(fileOf(entry));
  };
  const isOfPage = isImportedBy(`${folder}/main.ts`, ({ importers }) => importers);
  // What the worker loads later counts too, because the page's chunk needs a document.
  const isOfWorker = isImportedBy(`${folder}/worker.ts`, ({ importers, dynamicImporters }) => [...importers, ...dynamicImporters]);
  return isOfPage ? (isOfWorker ? "common" : "views") : isOfWorker ? "proofs" : null;
}

/** Small files that the trading pages and the worker's signing code both load. They compress better together. */
const TRADING_TERMS = {
  name: "trading-terms",
  test: /\/(client\/(market_preview|markets\/reduction)|margin\/client\/(earlier_chains|exits|order_terms|subaccounts|terms|view_parts)|margin\/wire\/(contracts|fee_tiers|query_outputs|trigger_options))\.ts$/,
};

/** What the pages of trading, the portfolio and options share, for the same reason. */
const TRADING_PARTS = {
  name: "trading-parts",
  test: /\/(margin\/(panel\/(host|notifications\/\w+|screen\/(?!screen|portfolio|profit)\w+)|client\/(preview|history_views)|wire\/history_routes)|markets\/panel\/(book|order_words|responses)|use_polled|dashboard\/(notifications|watch_account))\.tsx?$/,
};

/** What most pages of the exchange share, for the same reason. */
const MARKET_PARTS = {
  name: "market-parts",
  test: /\/exchange\/(client\/dashboard\/(units|use_catalog)|modules\/markets\/panel\/numbers)\.ts$/,
};

/** The small files with which the worker checks tables, terms and fees, for the same reason. */
const TABLE_PROOFS = {
  name: "table-proofs",
  test: /\/(client\/(genesis_catalog|terms_proof|floor_proof|modules\/(failures|own_opening|served_declaration|table_proof))|crypto\/table_proof|types\/(assets\/symbols|fees\/(fees|prices)|markets\/terms_proof|rpc\/order_link|revision(s|_\d+_changes)|modules\/(table_layout|versions)))\.ts$/,
};

/** `folder` has the page's `main.ts` and `worker.ts`, and is relative to this file. */
export const settingsOf = ({ folder, plugins }) => ({
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  plugins: [
    workerAsChunk(folder),
    withoutTrees,
    withoutPlotHelpers,
    withoutChartMethods,
    withoutDescriptions,
    withoutUnusedSchemas,
    withoutUnusedFiles,
    withoutHints,
    withoutCodeDescriptions,
    withoutMistakeAdvice,
    withoutRevisionWarnings,
    withoutRowRules,
    withoutConstantChecks,
    withoutPretrade,
    withoutSettling,
    withoutProxyBypass,
    ...plugins,
  ],
  build: {
    modulePreload: { polyfill: false, resolveDependencies: (_file, files, { hostType }) => (hostType === "html" ? files : []) },
    // Codecs and routes that the page never uses are left out.
    rolldownOptions: {
      shimMissingExports: true,
      output: {
        // The prefix marks the files that are loaded on demand.
        chunkFileNames: (chunk) => `assets/${isLazy(chunk) ? "lazy-" : ""}[name]-[hash].js`,
        codeSplitting: {
          includeDependenciesRecursively: false,
          groups: [
            { debugName: "first-load", name: (id, context) => firstLoadChunkOf(id, context, folder), tags: ["$initial"] },
            MARKET_PARTS,
            TRADING_TERMS,
            TRADING_PARTS,
            TABLE_PROOFS,
          ],
        },
      },
      treeshake: { propertyReadSideEffects: false, manualPureFunctions: ["defineCodec", "eitherCodec", "ssz", "defineRoute"] },
    },
  },
  resolve: {
    alias: [
      { find: /^@chainsafe\/as-sha256$/, replacement: fileOf("../../client/dashboard/proof/sha256.ts") },
      { find: /^lru-cache$/, replacement: fileOf("../../client/dashboard/proof/lru_cache.ts") },
      { find: /^\.\/runtime_(bls|sealer|packages)\.ts$/, replacement: fileOf("./portable_crypto.ts") },
    ],
  },
});

export default settingsOf({ folder: ".", plugins: [withoutUnusedMethods] });
