/** E7: proofs of how epochs ended outlive the process; a torn end was never vouched for, damage before it is refused. */

import t from "tap";
import { FaultyDisk } from "../../simulator/cluster/faulty_files.ts";
import { BOUNDARY_FILE, BoundaryLog } from "../../storage/logs/boundary_log.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { Epoch } from "../../types/ids.ts";
import { boundaries } from "../conformance/epoch_samples.ts";

const DIRECTORY = "/store";
const PATH = `${DIRECTORY}/${BOUNDARY_FILE}`;
const [byCertificate, byTail] = boundaries as readonly [BoundaryProof, BoundaryProof];
const { epoch } = byCertificate.closing;

t.test("E7, E39: BoundaryLog: no file before the first proof; the later one of an epoch counts", async (t) => {
  const disk = new FaultyDisk();
  const log = new BoundaryLog(disk.files(), DIRECTORY);
  t.notOk(disk.image().has(PATH));
  log.save(byCertificate);
  log.save(byTail);
  log.close();
  const again = new BoundaryLog(disk.files(), DIRECTORY);
  t.same(again.get(epoch), byTail);
  t.equal(again.get(Epoch.next(epoch)), undefined);
});

t.test("E7: BoundaryLog: a torn end is cut off, and the log goes on behind it", async (t) => {
  const disk = new FaultyDisk();
  const log = new BoundaryLog(disk.files(), DIRECTORY);
  log.save(byCertificate);
  const whole = disk.image().get(PATH) as Uint8Array;
  log.save(byTail);
  const both = disk.image().get(PATH) as Uint8Array;
  const torn = new FaultyDisk(new Map([[PATH, both.slice(0, both.length - 9)]]));
  const again = new BoundaryLog(torn.files(), DIRECTORY);
  t.same(again.get(epoch), byCertificate);
  t.equal(torn.image().get(PATH)?.length, whole.length);
  again.save(byTail);
  again.close();
  t.same(new BoundaryLog(torn.files(), DIRECTORY).get(epoch), byTail);
});

t.test("E7: BoundaryLog: damage before a whole proof is refused, and nothing is cut off", async (t) => {
  const disk = new FaultyDisk();
  const log = new BoundaryLog(disk.files(), DIRECTORY);
  for (const proof of [byCertificate, byTail]) log.save(proof);
  const damaged = (disk.image().get(PATH) as Uint8Array).slice();
  damaged[60] = 1 + (damaged[60] as number);
  const other = new FaultyDisk(new Map([[PATH, damaged]]));
  t.throws(() => new BoundaryLog(other.files(), DIRECTORY), { code: "corrupt" });
  t.same(other.image().get(PATH), damaged);
});
