import { silentLogger } from '../../src/env/logger.ts'
import { MemoryNetwork } from '../../src/env/net/memory-network.ts'
import { type Random, seededRandom } from '../../src/env/random.ts'
import { VirtualClock } from '../../src/env/time/virtual-clock.ts'
import { DEFAULT_BOUNDS } from '../../src/network/connection-limits.ts'
import { RequestDispatcher } from '../../src/network/dispatcher.ts'
import type { Handler } from '../../src/network/handler.ts'
import { SocketServer } from '../../src/network/socket-server.ts'
import { ANY_RATE } from './network/any-rate.ts'

const START_MS = 1_700_000_000_000
/** Sizes of a read, so that a Produce request arrives sometimes in pieces, and sometimes whole. */
const LENT_BYTES = [96, 128 * 1024]
export const LISTENER = 'CONTROLLER'

/** Lets pending promise callbacks run. */
const runPendingCallbacks = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

/** Simulated machines with a network and a clock that only the test advances. */
export class VirtualWorld {
  readonly clock = new VirtualClock(START_MS)
  readonly network = new MemoryNetwork(this.clock)
  readonly random: Random = seededRandom(1)
  /** Called after each event, once its immediate effects have run. */
  onEvent = (): void => {}
  readonly #readSizes: Random = seededRandom(2)

  get passedMs(): number {
    return this.clock.now() - START_MS
  }

  /** Starts a server with these handlers on a machine. */
  async serve(machine: string, port: number, handlers: readonly Handler[]): Promise<SocketServer> {
    const server = new SocketServer({
      network: this.network.machine(machine),
      clock: this.clock,
      logger: silentLogger,
      limits: () => ({
        ...DEFAULT_BOUNDS,
        ...ANY_RATE,
        requestMaxBytes: 1024 * 1024,
        maxIdleMs: 600_000,
        maxConnections: 100,
        maxConnectionsPerIp: 100,
        maxConnectionsPerIpOverrides: new Map(),
      }),
    })
    await server.listen(LISTENER, machine, port)
    const dispatcher = new RequestDispatcher({ handlers, logger: silentLogger })
    server.enableRequests(new Map([[LISTENER, dispatcher]]))
    return server
  }

  /** Advances time until the promise settles. */
  async run<T>(promise: Promise<T>, timeoutMs?: number): Promise<T> {
    let isSettled = false
    const onSettled = (): void => {
      isSettled = true
    }
    promise.then(onSettled, onSettled)
    await this.runUntil(() => isSettled, timeoutMs)
    return promise
  }

  /**
   * Advances time until the condition holds.
   * @throws Error if no event is left or `afterMs` has passed
   */
  async runUntil(condition: () => boolean, afterMs = 120_000): Promise<void> {
    const deadline = this.clock.now() + afterMs
    await runPendingCallbacks()
    while (!condition()) {
      const next = this.clock.nextDueMs
      if (next === undefined || next > deadline)
        throw new Error('the condition was not met in virtual time')
      await this.#runNext()
    }
  }

  async #runNext(): Promise<void> {
    this.network.lentBytes = LENT_BYTES[this.#readSizes.int(LENT_BYTES.length)]
    this.clock.runNext()
    await runPendingCallbacks()
    this.onEvent()
  }

  async pass(ms: number): Promise<void> {
    const until = this.clock.now() + ms
    await runPendingCallbacks()
    while ((this.clock.nextDueMs ?? Number.POSITIVE_INFINITY) <= until) {
      await this.#runNext()
    }
    this.clock.advanceTo(until)
  }
}
