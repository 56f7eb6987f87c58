/** CH9: what a party or a tower has last proven of one channel. */

import type { ChannelRecord } from "../api.ts";
import type { ChannelPorts, ProvenChannel } from "./ports.ts";

const [LOOK_MS_MIN, LOOK_MS_MAX] = [500, 30_000];

/** How often a channel is proven. */
export const lookEveryMs = (record: ChannelRecord | undefined): number =>
  Math.max(LOOK_MS_MIN, Math.min(LOOK_MS_MAX, (record?.periodMs ?? 0) / 10));

export class ChainView {
  readonly channel: number;
  #last: ProvenChannel | undefined;
  #lookedAtMs = Number.NEGATIVE_INFINITY;
  #minHeight: number;
  #refreshing: Promise<ChannelRecord | undefined> | undefined;
  readonly #ports: Pick<ChannelPorts, "chain" | "clock">;

  constructor(ports: Pick<ChannelPorts, "chain" | "clock">, { channel, height }: { readonly channel: number; readonly height: number }) {
    this.channel = channel;
    this.#minHeight = height;
    this.#ports = ports;
  }

  /** Undefined before the first look, and once the channel is gone. */
  get record(): ChannelRecord | undefined {
    return this.#last?.record;
  }

  get height(): number {
    return this.#minHeight;
  }

  get isDue(): boolean {
    return this.#ports.clock.nowMs() - this.#lookedAtMs >= lookEveryMs(this.record);
  }

  /** Whether a close that this view lacks would leave time to answer. */
  get isRecent(): boolean {
    return this.record !== undefined && this.ageMs <= this.record.periodMs / 2;
  }

  /** Of the header of the last proof. */
  get ageMs(): number {
    return this.#ports.clock.nowMs() - (this.#last?.timeMs ?? Number.NEGATIVE_INFINITY);
  }

  /** `look` for requests of a peer. Those that come together share one proof. */
  refresh(): Promise<ChannelRecord | undefined> {
    this.#refreshing ??= this.look().finally(() => {
      this.#refreshing = undefined;
    });
    return this.#refreshing;
  }

  /** The view never goes back to an earlier block. Throws ClientError. */
  async look(): Promise<ChannelRecord | undefined> {
    this.#lookedAtMs = this.#ports.clock.nowMs();
    const proven = await this.#ports.chain.prove(this.channel, this.#minHeight);
    if (proven.height >= this.#minHeight) [this.#last, this.#minHeight] = [proven, proven.height];
    return this.record;
  }
}
