/** The optional peers and programs that `.ci/run` installs, in this order. Most go under ~/.cache, where long tasks look for them
 *  (environment.ts). The commands are for bash. */

import { PEERS } from "../../command/peers.ts";
import { assert } from "../../types/assert.ts";

export interface Installer {
  readonly name: string;
  /** A skipped test that lacks the program has one of these in its reason. */
  readonly words: readonly string[];
  /** Succeeds if there is nothing to install. */
  readonly check?: string;
  readonly install: string;
  /** It gets a second try, and then fails the run. */
  readonly isRequired?: true;
  /** A shorter limit than that of all installers. */
  readonly secondsMax?: number;
}

const ENGINES = '"$HOME"/.cache/sealstone-engines';
const WORKERD = '"$HOME"/.cache/sealstone-workerd';
const PEERS_HOME = '"$HOME"/.cache/sealstone-peers';
const PYTHON = '"$HOME"/.cache/sealstone-python';
const NKTKAS = '"$HOME"/.cache/sealstone-nktkas';
const RUNNERS = '"$HOME"/.cache/sealstone-runners';
const UV = `${PYTHON}/uvtool/bin/uv`;

const WORKERD_VERSION = "1.20270101.1";
const BOTS = "hyperliquid-python-sdk==0.24.0 ccxt==4.6.1 freqtrade==2026.11";
const NKTKAS_PACKAGES = "@nktkas/hyperliquid@0.33.3 ts-json-schema-generator@2.10.0 ajv@8.21.0";
const RUNNER_PACKAGES = "jest@30.5.2 vitest@5.1.2";
const NAUTILUS = "nautilus_trader==2.0.0rc7";
/** NautilusTrader has no build for Python 3.15 yet. The examples and the other clients run on the default Python. */
const NAUTILUS_PYTHON = '"$(cat exchange/test/integrations/hyperliquid/.python-version)"';

export const INSTALLERS: readonly Installer[] = [
  // The engines that check exported networks.
  {
    name: "Docker Compose and Kubernetes",
    words: ["docker-compose", "etcd", "kube"],
    check: `[ -x ${ENGINES}/bin/kube-apiserver ]`,
    install: `micromamba create -y -q -p ${ENGINES} -c conda-forge docker-compose etcd kubernetes-server kubernetes-client`,
  },
  // The runtime of Cloudflare Workers, in which the gateway and the SDK are tested.
  {
    name: "workerd",
    words: ["workerd"],
    check: `${hasPackage(WORKERD, "workerd", WORKERD_VERSION)} && ${WORKERD}/node_modules/.bin/workerd --version`,
    install: `npm install --prefix ${WORKERD} --no-audit --no-fund --no-save --ignore-scripts workerd@${WORKERD_VERSION}`,
  },
  { ...peer("@typeberry/native"), words: ["@typeberry/native is", "erasure code"] },
  ...["ccxt", "fast-xml-parser", "pg", "jspurefix", "assemblyscript"].map((name) => peer(name)),
  peer("watr", "5.13.8"),
  peer("o1js"),
  // The solver of the safety proof, and custody's tools.
  ...["z3-solver", "viem", "solc", "@openzeppelin/contracts"].map((name) => required(peer(name))),
  // npm leaves out the package with the binary, and succeeds, if it cannot download it.
  required(peer("@foundry-rs/anvil"), `compgen -G ${PEERS_HOME}/'node_modules/@foundry-rs/anvil-*/bin/anvil'`),
  // Only CCXT's Python package ships its structure tests.
  {
    name: "CCXT for Python",
    words: ["structure tests are"],
    check: `[ -d ${PEERS_HOME}/python/ccxt-4.6.1.dist-info ]`,
    install: `python3 -m pip install -q --upgrade --no-compile --target ${PEERS_HOME}/python ccxt==4.6.1`,
  },
  // The first import compiles them.
  {
    name: "the bytecode of CCXT for Python",
    words: [],
    install: `PYTHONPATH=${PEERS_HOME}/python python3 -c "import ccxt.test.exchange.base"`,
    secondsMax: 60,
  },
  // For the manual's example of signing in Python. Without --upgrade, the packages that it shares with CCXT stay as they are.
  {
    name: "PyNaCl",
    words: ["PyNaCl is"],
    check: `[ -d ${PEERS_HOME}/python/pynacl-1.6.2.dist-info ]`,
    install: `python3 -m pip install -q --no-compile --target ${PEERS_HOME}/python pynacl==1.6.2`,
  },
  // pip would take minutes for Freqtrade, so uv installs it.
  {
    name: "Hyperliquid's clients",
    words: ["Freqtrade is"],
    ...noted(`${PYTHON}/bots`, BOTS, [
      `python3 -m pip install -q --upgrade --target ${PYTHON}/uvtool uv==0.14.1`,
      `${UV} venv -q --clear -p python3 ${PYTHON}/bots`,
      `${UV} pip install -q -p ${PYTHON}/bots ${BOTS}`,
    ]),
  },
  // Hyperliquid's client in TypeScript, and what turns its types into schemas.
  {
    name: "@nktkas/hyperliquid",
    words: ["@nktkas/hyperliquid is"],
    ...noted(NKTKAS, NKTKAS_PACKAGES, [npmInstall(NKTKAS, NKTKAS_PACKAGES)]),
  },
  // The test runners under which `runScenario` and `startTestnet` must work.
  { name: "Jest and Vitest", words: ["Jest is", "Vitest is"], ...noted(RUNNERS, RUNNER_PACKAGES, [npmInstall(RUNNERS, RUNNER_PACKAGES)]) },
  { name: "Rust's target", words: ["cargo with"], install: 'PATH="$PATH:$HOME/.cargo/bin" rustup target add wasm32-unknown-unknown' },
  debian("g++ libquickfix-dev", "QuickFIX is", "[ -d /usr/include/quickfix ] && command -v g++"),
  // Only its programs are needed: tests and pages start their own server, on a socket in a temporary folder.
  debian("postgresql", "PostgreSQL is", 'command -v initdb || compgen -G "/usr/lib/postgresql/*/bin/initdb"'),
  // For chaos --kernel.
  debian("nftables iproute2 e2fsprogs", "its package is", 'PATH="$PATH:/usr/sbin:/sbin" && hash nft ip ss mkfs.ext4'),
  debian("systemd", "systemd-analyze", "command -v systemd-analyze"),
  debian("chromium", "Chromium", "command -v chromium"),
  debian("prometheus", "promtool", "command -v promtool"),
  // It comes last, so that a slow download takes no time from the others.
  {
    name: "NautilusTrader",
    words: ["NautilusTrader is"],
    secondsMax: 120,
    ...noted(`${PYTHON}/nautilus`, NAUTILUS, [
      `for bin in "$HOME"/.pyenv/versions/${NAUTILUS_PYTHON}*/bin; do PATH="$PATH:$bin"; done`,
      `${UV} venv -q --clear --no-python-downloads -p ${NAUTILUS_PYTHON} ${PYTHON}/nautilus`,
      `${UV} pip install -q --only-binary :all: -p ${PYTHON}/nautilus ${NAUTILUS}`,
    ]),
  },
];

function peer(name: string, version = PEERS.find((each) => each.name === name)?.version): Installer {
  assert(version !== undefined, `${name} is an optional peer`);
  const pinned = `${name}@${version}`;
  return { name: pinned, words: [`${name} is`], check: hasPackage(PEERS_HOME, name, version), install: npmInstall(PEERS_HOME, pinned) };
}

/** It counts as installed only if its check passes afterwards. */
function required(installer: Installer, alsoCheck = "true"): Installer {
  const check = `${installer.check} && ${alsoCheck}`;
  const install = `${installer.install} && { ${check} || { echo "npm succeeded, but a package is missing"; false; }; }`;
  return { ...installer, check, install, isRequired: true };
}

function debian(packages: string, word: string, check: string): Installer {
  const install = `apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends ${packages}`;
  return { name: packages, words: [word], check, install };
}

/** After the last step, the file `installed` of the folder names the packages. */
function noted(folder: string, packages: string, steps: readonly string[]): Pick<Installer, "check" | "install"> {
  return {
    check: `grep -qsx "${packages}" ${folder}/installed`,
    install: [...steps, `echo "${packages}" >${folder}/installed`].join(" && "),
  };
}

function hasPackage(prefix: string, name: string, version: string): string {
  return `grep -qs '"version": "${version}"' ${prefix}/node_modules/${name}/package.json`;
}

function npmInstall(prefix: string, packages: string): string {
  return `npm install --prefix ${prefix} --no-audit --no-fund --save-exact --ignore-scripts ${packages}`;
}
