import { parseAddress } from '../../../env/net/address-text.ts'
import { withoutPlacement } from '../options/placement.ts'
import type { BrokerOptions } from '../options/start-options.ts'
import type { RunningBrokers } from './running-broker.ts'
import type { Warnings } from './test-warnings.ts'

/** Maximum number of isolated brokers that run at the same time. */
export const MAX_ISOLATED_BROKERS = 256
/** Number of recent ports that are not used again, so that a leaked client cannot reach a later test. */
const MAX_RETIRED_PORTS = 2000
const MAX_PORT_ATTEMPTS = 20

/** An isolated broker cannot be started. */
export class IsolationError extends Error {}

/**
 * Returns the options of an in-memory copy on free ports. Its seeds are copied after the start.
 * @param properties the complete configuration of a command's node
 */
export function isolatedOptions<T extends BrokerOptions>(
  options: T,
  properties?: ReadonlyMap<string, string>,
) {
  const { directory, seed, onFailure, ...inherited } = options
  const settings = [...(properties ?? Object.entries(options.config ?? {}))]
  return {
    ...inherited,
    port: 0,
    controlPort: 0,
    consolePort: options.consolePort && 0,
    ...(options.schemaRegistry && { schemaRegistry: true }),
    config: withoutPlacement(settings),
  }
}

export interface IsolatedBroker extends RunningBrokers {
  /** @throws TestWarningsError */
  checkTests(): Promise<Warnings>
}

/** The brokers that one broker's control API has started, usually one for each test. They stop with it. */
export class IsolatedBrokers<T extends IsolatedBroker = IsolatedBroker> {
  /** Called before clients learn of a new broker. */
  onStart: (broker: T) => Promise<unknown> = async () => {}
  /** The reason why no more brokers can be started. */
  refusal: string | undefined
  readonly running = new Map<number, T>()
  readonly #starting = new Set<Promise<number>>()
  readonly #usedPorts = new Set<number>()
  #lastId = 0
  private readonly startCopy: () => Promise<T>

  constructor(startCopy: () => Promise<T>) {
    this.startCopy = startCopy
  }

  get hasStarted(): boolean {
    return this.#lastId > 0
  }

  /**
   * @returns the broker's id
   * @throws IsolationError
   */
  async start(): Promise<number> {
    if (this.refusal !== undefined) throw new IsolationError(this.refusal)
    if (this.running.size + this.#starting.size >= MAX_ISOLATED_BROKERS) {
      throw new IsolationError(
        `${MAX_ISOLATED_BROKERS} are running, which is the limit. Stop each one when its test ends`,
      )
    }
    const starting = this.#start()
    this.#starting.add(starting)
    return starting.finally(() => this.#starting.delete(starting))
  }

  /**
   * Checks a broker's test, and stops the broker.
   * @returns undefined if there is no such broker
   * @throws TestWarningsError afterwards
   */
  async stop(id: number): Promise<Warnings | undefined> {
    const broker = this.running.get(id)
    this.running.delete(id)
    return broker?.checkTests().finally(() => broker.close())
  }

  async close(): Promise<void> {
    this.refusal = 'the process is shutting down'
    await Promise.allSettled(this.#starting)
    const brokers = [...this.running.values()]
    this.running.clear()
    await Promise.all(brokers.map((broker) => broker.close()))
  }

  async #start(): Promise<number> {
    const broker = await this.#startOnUnusedPorts()
    await this.onStart(broker)
    this.running.set(++this.#lastId, broker)
    return this.#lastId
  }

  async #startOnUnusedPorts(): Promise<T> {
    for (let attempt = 0; attempt < MAX_PORT_ATTEMPTS; attempt++) {
      const broker = await this.startCopy().catch((cause: Error) => {
        throw new IsolationError(cause.message, { cause })
      })
      const ports = broker.bootstrapServers.split(',').map((each) => parseAddress(each).port)
      if (ports.every((port) => !this.#usedPorts.has(port))) {
        for (const port of ports) this.#retire(port)
        return broker
      }
      await broker.close()
    }
    throw new IsolationError('the system offers only ports that earlier tests have used')
  }

  #retire(port: number): void {
    this.#usedPorts.add(port)
    if (this.#usedPorts.size <= MAX_RETIRED_PORTS) return
    this.#usedPorts.delete(this.#usedPorts.values().next().value!)
  }
}
