/** The examples at the end of each small command's `--help`, by its name, or by its parent's name and its own. Words in capitals are placeholders. */

export const EXAMPLES: Readonly<Record<string, readonly string[]>> = {
  sealstone: ["testnet up", "why --node http://127.0.0.1:8080", "complete bash"],
  checkpoint: ["checkpoint --node https://v0.example", "checkpoint --client --node https://v0.example"],
  faucet: ["faucet ACCOUNT", "faucet ACCOUNT 12.5 ETH", "faucet --seed-file alice.seed"],
  init: ["init", "init my-application"],
  keys: ["keys --out alice.seed"],
  module: [
    "module list",
    "module names --help",
    "module names claim --name ada --url https://example.org --seed-file alice.seed --sealed",
    "module names entries --name ada --prove",
  ],
  network: ["network init venue"],
  "network init": [
    "network init venue",
    "network init venue --name my-venue --hosts 203.0.113.1,203.0.113.2,203.0.113.3,203.0.113.4",
    "network init venue --template template.json --deploy k8s",
  ],
  pay: [
    "pay 12.50 USD --from 0 --to 1",
    "pay 12.50 USD --seed-file alice.seed --to NEW_ACCOUNT --open",
    "pay --amount 500 --seed-file alice.seed --to ACCOUNT --sealed --prove --chain CHAIN_ID",
  ],
  balance: ["balance 0", "balance ACCOUNT --asset USD --chain CHAIN_ID", "balance --seed-file alice.seed --json"],
  query: ["query status", "query block 12", "query account ACCOUNT --asset 1", "query history ACCOUNT --count 10"],
  store: ["store info data"],
  info: ["store info data"],
  check: ["store check data"],
  backup: ["store backup data /backups/monday"],
  restore: ["store restore /backups/monday data"],
  upgrade: ["upgrade show"],
  sign: ["upgrade sign plan.json --config v0/config.json --out v0.sig.json"],
  submit: ["upgrade submit v0.sig.json v1.sig.json v2.sig.json --seed-file alice.seed"],
  show: ["upgrade show", "upgrade show plan.json v0.sig.json v1.sig.json"],
  watch: ["watch", "watch --from 1 --count 100 --json"],
  why: ["why", "why --height 1200"],
};
