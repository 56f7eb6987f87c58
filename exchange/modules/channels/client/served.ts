/** What a provider and a tower share: a bounded set of channels, each with its view and its queue, and the rounds that advance them. */

import type { ChannelRecord } from "../api.ts";
import { type ChannelResponse, type Refusal, response } from "../wire/messages.ts";
import { expectClientError } from "./errors.ts";
import type { ChannelPorts } from "./ports.ts";
import type { Records } from "./records.ts";
import { createQueue } from "./requests.ts";
import { ChainView, lookEveryMs } from "./view.ts";

/** A provider or a tower without its listener. Both methods reject only if the store or a callback fails, and the process should end then. */
export interface ChannelService {
  /** Takes and returns JSON values. */
  handle(request: unknown): Promise<unknown>;
  /** Looks at the channels that are due, and sends their moves. Call it again soon after it has ended. */
  tick(): Promise<void>;
}

export interface ServedChannel {
  readonly view: ChainView;
  /** Everything that writes the channel's record goes through it. */
  readonly enqueue: ReturnType<typeof createQueue>;
}

export interface ServiceErrorEvent {
  readonly type: "error";
  readonly channel: number;
  readonly message: string;
}

export const CHANNELS_MAX_DEFAULT = 1_000;
/** Anybody can name a channel, so few proofs of unknown ones run at once. */
const UNKNOWN_LOOKS_MAX = 16;
const ADVANCES_AT_ONCE = 32;

export const refuse = (reason: Refusal): ChannelResponse => ({ type: "refused", reason });

export class ServedChannels {
  readonly #ports: ChannelPorts;
  readonly #records: Records<{ readonly height: number }>;
  readonly #onError: (event: ServiceErrorEvent) => void;
  readonly #channelsMax: number;
  readonly #served = new Map<number, ServedChannel>();
  /** CH9: apart from the view's last look, which a peer can cause and so would put off the answer to its own close. */
  readonly #advancedAtMs = new WeakMap<ChainView, number>();
  #unknownLooks = 0;

  constructor(
    options: ChannelPorts & {
      readonly channelsMax?: number | undefined;
      readonly onEvent?: ((event: ServiceErrorEvent) => void) | undefined;
    },
    records: Records<{ readonly height: number }>,
  ) {
    this.#ports = options;
    this.#records = records;
    this.#onError = (event) => options.onEvent?.(event);
    this.#channelsMax = options.channelsMax ?? CHANNELS_MAX_DEFAULT;
  }

  /** After a restart every stored channel is due. */
  async load(): Promise<void> {
    for (const channel of await this.#records.channels()) {
      const height = (await this.#records.read(channel)).value?.height;
      // The store has this number from an unrelated chain.
      if (height === undefined) continue;
      this.#served.set(channel, { view: new ChainView(this.#ports, { channel, height }), enqueue: createQueue() });
    }
  }

  get(channel: number): ServedChannel | undefined {
    return this.#served.get(channel);
  }

  /** Proves a channel that is not served yet, and adds it unless `check` refuses. */
  async admit(
    channel: number,
    check: (record: ChannelRecord) => Refusal | undefined | Promise<Refusal | undefined>,
  ): Promise<ServedChannel | Refusal> {
    if (this.#unknownLooks >= UNKNOWN_LOOKS_MAX) return "busy";
    const view = new ChainView(this.#ports, { channel, height: 0 });
    this.#unknownLooks++;
    const refusal = await view
      .look()
      .then((record) => (record === undefined ? "notSeen" : check(record)))
      .finally(() => this.#unknownLooks--);
    if (refusal !== undefined) return refusal;
    if (this.#served.size >= this.#channelsMax) return "declined";
    const served = this.#served.get(channel) ?? { view, enqueue: createQueue() };
    this.#served.set(channel, served);
    return served;
  }

  /** A failure to reach the chain is a refusal. */
  async respond(channel: number, responding: Promise<ChannelResponse>): Promise<unknown> {
    const failed = (error: unknown): ChannelResponse => {
      this.#report(channel, error);
      return refuse("busy");
    };
    return response.write(await responding.catch(failed));
  }

  /** `advance` returns true for a channel that needs nothing more, which is then forgotten. */
  async tick(advance: (served: ServedChannel) => Promise<boolean>): Promise<void> {
    const { clock } = this.#ports;
    const isDue = ({ view }: ServedChannel): boolean =>
      clock.nowMs() - (this.#advancedAtMs.get(view) ?? Number.NEGATIVE_INFINITY) >= lookEveryMs(view.record);
    const due = [...this.#served.values()].filter(isDue).values();
    const work = async (): Promise<void> => {
      for (const served of due) {
        const { channel } = served.view;
        this.#advancedAtMs.set(served.view, clock.nowMs());
        try {
          if (!(await advance(served))) continue;
          await served.enqueue(async () => (await this.#records.read(channel)).replace(undefined));
          this.#served.delete(channel);
        } catch (error) {
          this.#report(channel, error);
        }
      }
    };
    await Promise.all(Array.from({ length: ADVANCES_AT_ONCE }, work));
  }

  #report(channel: number, error: unknown): void {
    this.#onError({ type: "error", channel, message: expectClientError(error).message });
  }
}
